import { expect, it } from 'vitest';
import { encodeFixture } from '../../../../lambda/extensions/history/fixture.ts';
import { anOperator, aResponse, postTo } from '../../../support/cli/an-operator.ts';
import { T0 } from '../../../support/manual-clock.ts';
import { createReceiver } from '../../../support/receiver.ts';
import { sources } from '../../../support/three-sources.ts';

const SECRET = `whsec_${Buffer.alloc(24, 7).toString('base64')}`;
const WEBHOOKS = 'https://api.example.test/webhooks';

async function send(file: string, source: string, ...args: readonly string[]) {
  const receiver = await createReceiver(sources, { [source]: [SECRET] });
  const operator = anOperator({ post: postTo(receiver), stdin: SECRET, readFile: async () => Buffer.from(file) });
  const flags = ['--file', 'event.json', '--secret-stdin', '--url', `${WEBHOOKS}/${source}`];
  const code = await operator.run('send', source, ...args, ...flags);
  await receiver.workAll();
  return { code, notes: operator.noted.join('\n'), inbox: await receiver.stage.items('inbox') };
}

const fixture = (source: string, type: string, body: string, headers = {}): string =>
  encodeFixture({
    source,
    type,
    headers,
    eventId: 'evt_7',
    body: Buffer.from(body),
    itemIndex: undefined,
    receivedAt: '2026-11-30T00:00:00.000Z',
  });

const stripeEvent = (fields = {}): string =>
  JSON.stringify({ id: 'evt_7', type: 'invoice.paid', livemode: false, created: T0 / 1000, ...fields });

const push = fixture('github', 'push', '{}', { 'x-github-delivery': 'evt_7', 'x-github-event': 'push' });

it.each([
  ['stripe', fixture('stripe', 'invoice.paid', stripeEvent())],
  ['github', push],
  ['bazaar', fixture('bazaar', 'slip.credited', '{"type":"slip.credited"}')],
])('an exported %s event is applied under its original ID', async (source, file) => {
  expect(await send(file, source)).toMatchObject({
    code: 0,
    notes: '',
    inbox: [{ eventId: 'evt_7', status: 'processed' }],
  });
});

it("--id replaces the ID in a fixture's headers", async () => {
  expect((await send(push, 'github', 'push', '--id', 'other')).inbox).toMatchObject([{ eventId: 'other' }]);
});

it('send requires an event type if the provider sends it in a header', async () => {
  expect(await send('{"action":"opened"}', 'github')).toMatchObject({
    code: 1,
    notes: expect.stringContaining('event type'),
  });
});

it.each([
  ['a trailing comma', '{"id":"evt_7",}', /not valid JSON.*position 14/],
  ['an old event', stripeEvent({ created: 1_600_000_000 }), /2020-09-13.*dedup window/],
  ['a live event', stripeEvent({ livemode: true }), /livemode/],
])('send explains why it did not apply %s', async (_what, file, explanation) => {
  expect(await send(file, 'stripe', 'invoice.paid')).toMatchObject({
    notes: expect.stringMatching(explanation),
    inbox: [],
  });
});

it('send points out a trailing slash after a 404', async () => {
  const operator = anOperator({ post: async () => aResponse(404), stdin: SECRET });

  await operator.run('send', 'stripe', 'invoice.paid', '--secret-stdin', '--url', `${WEBHOOKS}/stripe/`);

  expect(operator.noted).toEqual([expect.stringContaining('trailing slash')]);
});

it('send says where the event type goes if a file was given without one', async () => {
  expect((await send(stripeEvent({ type: undefined }), 'stripe')).notes).toContain('with the type after stripe');
});
