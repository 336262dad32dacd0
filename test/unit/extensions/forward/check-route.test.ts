import { expect, it } from 'vitest';
import { systemClock } from '../../../../lambda/adapters/system.ts';
import { storeOf } from '../../../../lambda/core/handler/store-of.ts';
import type { PostResult } from '../../../../lambda/core/ports.ts';
import { seconds } from '../../../../lambda/core/time.ts';
import { createForwardHandler } from '../../../../lambda/extensions/forward/handler.ts';
import { readForwardOptions } from '../../../../lambda/extensions/forward/options.ts';
import { defineSources, stripe } from '../../../../lambda/oncehook.ts';
import type { Store } from '../../../../lambda/process/store.ts';

async function check(response: PostResult, exactlyOnce: boolean, secret = 'whsec_1') {
  const deps = { post: async () => response, secret: async () => secret, wallClock: systemClock };
  const settings = readForwardOptions({ secret: 'app', exactlyOnce });
  const on = { '*': createForwardHandler(deps, 'https://app.example.com/hook?token=t0', settings) };
  const rule = defineSources({ shop: { provider: stripe(), on } })
    .get('shop')
    ?.rules.get('*');
  return rule && storeOf<Store>(rule.handle)?.checkRoute?.(seconds(5), new AbortController().signal);
}

const answered = (status: number, headers = {}): PostResult => ({
  kind: 'answered',
  status,
  retryAfter: undefined,
  headers,
});
const marked = (status: number, mark: string) => answered(status, { 'oncehook-route': `v1 ${mark}` });

it.each<[string, PostResult, string, string, string]>([
  ['db.route', marked(200, 'ready'), 'ok', 'warn', 'tables are writable'],
  ['a clock that is ahead', marked(401, 'rejected expired'), 'fail', 'warn', "application's clock"],
  ['a busy db.route', marked(503, 'busy'), 'ok', 'warn', 'tables were not checked'],
  ['a wrong secret', marked(401, 'rejected wrong-secret'), 'fail', 'warn', 'the secret "app"'],
  ['missing tables', marked(500, 'misconfigured missing-table'), 'fail', 'warn', 'oncehook postgres schema'],
  ['a plain route', answered(400), 'fail', 'ok', 'with 400'],
  ['a sign-in page', answered(401, { 'content-type': 'text/html' }), 'fail', 'warn', 'login or firewall'],
  ['a catch-all page', answered(200), 'fail', 'warn', 'catch-all'],
  ['a firewall', answered(403, { 'cf-mitigated': 'challenge' }), 'fail', 'warn', 'Cloudflare'],
  ['a wrong path', answered(404), 'fail', 'warn', "URL's path"],
  ['no response', { kind: 'no-answer', reason: 'ENOTFOUND' }, 'fail', 'warn', 'host name'],
])(
  'doctor --deep gives the expected verdict for %s, with and without exactlyOnce',
  async (_what, response, strict, lenient, advice) => {
    const results = [await check(response, true), await check(response, false)];

    const detail = expect.stringContaining(advice);
    expect(results).toEqual([
      { verdict: strict, detail },
      { verdict: lenient, detail },
    ]);
    expect(JSON.stringify(results)).not.toMatch(/\/hook|t0|whsec_/);
  },
);

it('doctor --deep reports an unusable secret instead of throwing', async () => {
  expect(await check(answered(200), true, '')).toEqual({
    verdict: 'fail',
    detail: expect.stringContaining('is empty'),
  });
});
