import { describe, expect, it } from 'vitest';
import { svix } from '../../../../lambda/oncehook.ts';
import { aForwarder, failing, SECRET } from '../../../support/flows/a-forwarder.ts';

/** The stored error of the first attempt. */
async function firstError(...setup: Parameters<typeof aForwarder>): Promise<string | undefined> {
  const { receiver, send } = await aForwarder(...setup);
  await send();
  return (await receiver.advance(0))[0]?.error?.message;
}

describe.each([false, true])('with exactlyOnce: %s, a firewall in front of the route', (exactlyOnce) => {
  it.each([
    ['AWS WAF', 202, { 'x-amzn-waf-action': 'challenge' }],
    ['AWS WAF', 405, { 'x-amzn-waf-action': 'captcha' }],
    ['Cloudflare', 403, { 'cf-mitigated': 'challenge' }],
    ['Cloudflare', 200, { 'cf-mitigated': 'challenge' }],
    ["Vercel's firewall", 429, { 'x-vercel-mitigated': 'challenge' }],
    ["Vercel's firewall", 403, { 'x-vercel-mitigated': 'deny' }],
  ])(
    'such as %s fails the attempt when it responds with %i, and is named in the error',
    async (name, status, headers) => {
      const { receiver, send } = await aForwarder(
        (response, count) => {
          const mark = exactlyOnce && count % 2 === 1 ? 'v1 ready' : 'v1 applied';
          if (count === (exactlyOnce ? 2 : 1)) response.writeHead(status, headers).end();
          else response.writeHead(200, { 'oncehook-route': mark }).end();
        },
        { options: { exactlyOnce } },
      );

      await send();

      expect(await receiver.drain()).toMatchObject([
        { outcome: 'failed', error: { message: expect.stringMatching(`${name} stopped the request.*hosts\\.md\\.$`) } },
        { outcome: 'processed' },
      ]);
    },
  );
});

it.each([
  [202, {}],
  [200, { 'content-type': 'text/html' }],
  [200, { 'content-security-policy': 'x'.repeat(64 * 1024) }],
  [200, { 'oncehook-route': 'v1 applied', 'cf-mitigated': 'challenge' }],
])('a %i from the route itself, not from a firewall, finishes the event at once (case %#)', async (status, headers) => {
  const { receiver, send } = await aForwarder(failing(status, headers));

  await send();

  expect(await receiver.drain()).toMatchObject([{ outcome: 'processed' }]);
});

it.each([
  [400, {}, /application's log\. If the route rejects types.*the secret "app".*with\.$/],
  [400, { 'oncehook-route': 'v1 rolled-back' }, /rolled back.*rejects types/],
  [422, {}, /rejects types/],
  [403, {}, /the secret "app".*firewall or IP allowlist/],
  [413, {}, /size limit/],
  [415, {}, /content type/],
  [429, {}, /rate limit/],
  [502, {}, /gateway/],
])('the error for a response with status %i and %j names its likely causes', async (status, headers, advice) => {
  expect(await firstError(failing(status, headers))).toMatch(advice);
});

describe.each([
  ['is a JSON object', `{"app":"${SECRET}"}`],
  ['has surrounding quotes', `"${SECRET}"`],
  ['has leading or trailing whitespace', `${SECRET} `],
  ['has invisible characters', `\u200b${SECRET}`],
  ['looks like a variable assignment', `STRIPE_WEBHOOK_SECRET=${SECRET}`],
])('a forwarding secret that %s', (mistake, app) => {
  it.each([
    [400, {}],
    [401, { 'oncehook-route': 'v1 rejected wrong-secret' }],
  ])('is named, but not quoted, in the error if the route responds with %i', async (status, headers) => {
    const message = await firstError(failing(status, headers), { secrets: { app } });

    expect(message).toContain(`The secret "app" ${mistake}`);
    expect(message).not.toContain('whsec_');
  });

  it('is named in the error if it cannot be decoded', async () => {
    expect(await firstError(undefined, { provider: svix(), secrets: { app } })).toContain(`It ${mistake}`);
  });

  it('is used if the route accepts it', async () => {
    const { receiver, send } = await aForwarder(undefined, { secrets: { app } });

    await send();

    expect(await receiver.drain()).toMatchObject([{ outcome: 'processed' }]);
  });
});

it.each([
  ['\u200b', true],
  ['\u00a0', true],
  ['”', true],
  ['%E2%80%8B', true],
  ['.', true],
  ['?name=a%2Cb', false],
  ['', false],
])(
  'the error for a 404 says if the URL ends in a character pasted by mistake (ending: %j, mentioned: %s)',
  async (end, isMentioned) => {
    const message = await firstError(failing(404), { url: (url) => `${url}${end}` });

    expect(message?.includes('The URL has a space, quote, invisible character')).toBe(isMentioned);
  },
);

it.each([
  [{}, /Check the URL's path.*list its types/],
  [{ 'oncehook-route': 'v1 rolled-back' }, /rolled back\. The route .* list its types/],
])(
  'the error for a 404 with the headers %j suggests that the route does not handle the type',
  async (headers, text) => {
    expect(await firstError(failing(404, headers))).toMatch(text);
  },
);

it.each([
  [{ 'oncehook-route': 'v1 applied' }, ['early-response', 'from-a-later-release']],
  [{}, undefined],
])(
  'records the warnings of the oncehook-warnings header only if the response also has oncehook-route: %j',
  async (mark, warnings) => {
    const headers = { ...mark, 'oncehook-warnings': 'early-response, jo@example.com,from-a-later-release' };
    const { receiver, send } = await aForwarder(failing(200, headers));

    await send();

    expect((await receiver.drain())[0]?.warnings).toEqual(warnings);
  },
);
