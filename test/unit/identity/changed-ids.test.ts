/** The IDs that changed after 0.23.1. The deliveries are invented from vendors' pages, and none is a capture. */
import { describe, expect, it } from 'vitest';
import { encodeEnvelope } from '../../../lambda/core/queue/envelope-codec.ts';
import { hours, toIso } from '../../../lambda/core/time.ts';
import { type Handler, twitch } from '../../../lambda/oncehook.ts';
import { aForwarder } from '../../support/flows/a-forwarder.ts';
import { SHOP } from '../../support/flows/a-receiver.ts';
import { noise } from '../../support/history/test-system.ts';
import { createManualClock } from '../../support/manual-clock.ts';
import { EVENTS } from '../../support/receiver.ts';
import { applied, count, type Definition, oneSource, type Sent } from '../../support/releases/one-source.ts';

const AT = toIso(createManualClock().now());

const click: Sent = {
  body: {
    RecordType: 'Click',
    MessageID: 'm1',
    Recipient: 'ann@example.com',
    ReceivedAt: AT,
    OriginalLink: 'https://example.com/reset',
  },
};
const signUp = (id: string, name = 'after-user-created'): Sent => ({ id, body: { metadata: { uuid: 'u1', name } } });
const drops = (id: string, ...ids: readonly string[]): Sent => ({
  id,
  body: { subscription: { type: 'drop.entitlement.grant' }, events: ids.map((each) => ({ id: each })) },
});
const session = (delivery: string, action = 'created'): Sent => ({
  body: { action, type: 'AgentSessionEvent', createdAt: AT },
  headers: { 'linear-delivery': delivery },
});

const CHANGED: readonly [string, Definition, Sent][] = [
  ["Postmark's click", (r) => ({ provider: r.postmark() }), click],
  ["Supabase Auth's hook", (r) => ({ provider: r.standardWebhooks() }), signUp('m1')],
  ["Twitch's Drop", (r) => ({ provider: r.twitch() }), drops('m1', 'd1')],
  ["Linear's event without a signed ID", (r) => ({ provider: r.linear() }), session('d1')],
];

async function resultOf(define: Definition, ...deliveries: readonly Sent[]) {
  const h = await oneSource(define);
  await h.send(h.current, ...deliveries);
  return h.result();
}

it("Postmark's IDs hold neither the recipient nor the link, and differ by both", async () => {
  const h = await oneSource((r) => ({ provider: r.postmark() }));
  const changed = (fields: object): Sent => ({ body: { ...Object(click.body), ...fields } });

  await h.send(
    h.current,
    click,
    changed({ Recipient: 'bo@example.com' }),
    changed({ OriginalLink: 'https://example.com' }),
  );

  expect(Object.keys(await h.balances())).toEqual(Array(3).fill(expect.stringMatching(/^Click\|m1\|[0-9a-f]{32}$/)));
  expect(
    JSON.stringify([await h.stage.items('inbox'), (await h.items()).map(({ id, record }) => [id, record])]),
  ).not.toContain('example.com');
});

it.each([
  ['after-user-created', 1],
  ["another sender's name", 2],
])('two values of webhook-id with one metadata.uuid and the name %s are applied %i times', async (name, times) => {
  const define: Definition = (r) => ({ provider: r.standardWebhooks() });

  expect(await resultOf(define, signUp('m1', name), signUp('m2', name))).toEqual(applied(times));
});

describe("Twitch's Drops", () => {
  it.each(['inline', 'queued'])(
    'are each applied once, as the only element of events (process: %s)',
    async (process) => {
      const seen: unknown[] = [];
      const grant: Handler<{ events: unknown }> = async ({ body }) => void seen.push(body.events);
      const h = await oneSource((r) => ({ provider: r.twitch(), process, on: { '*': grant } }));

      await h.send(h.current, drops('m1', 'd1', 'd2'), drops('m2', 'd2', 'd3'));

      expect(seen).toEqual([[{ id: 'd1' }], [{ id: 'd2' }], [{ id: 'd3' }]]);
    },
  );

  it('are forwarded as messages with IDs of their own', async () => {
    const { receiver, requests } = await aForwarder(undefined, { provider: twitch() });

    await receiver.send('shop', drops('m1', 'd1', 'd2').body).then(receiver.drain);

    expect(requests.map(({ body }) => JSON.parse(String(body)))).toEqual([drops('', 'd1').body, drops('', 'd2').body]);
    expect(new Set(requests.map(({ headers }) => headers['twitch-eventsub-message-id'])).size).toBe(2);
  });

  it.each([
    ['failed', 'inline', [['d1', 'd2']]],
    ['only queued', 'queued', [['d1'], ['d2']]],
  ])('of a message that 0.23.1 %s are each applied once', async (_state, process, expected) => {
    const seen: string[][] = [];
    let isDown = true;
    const grant: Handler<{ events: { id: string }[] }> = async ({ body }) => {
      if (isDown) throw new Error('unavailable');
      seen.push(body.events.map(({ id }) => id));
    };
    const h = await oneSource((r) => ({ provider: r.twitch(), process, on: { '*': grant } }));
    const message = drops('m1', 'd1', 'd2');
    await h.earlier().deliver('shop', message.body, message);
    isDown = false;

    await h.result();
    await h.send(h.current, message);

    expect([seen, h.parked()]).toEqual([expected, []]);
  });
});

it("Linear's events without a signed ID are identified by their body, whatever their header and timestamp", async () => {
  const define: Definition = (r) => ({ provider: r.linear() });

  expect(await resultOf(define, session('d1'), session('d2'), session('d3'), session('d1', 'prompted'))).toEqual(
    applied(2),
  );
});

describe.each(CHANGED)('%s', (_name, define, sent) => {
  it('is a duplicate when it is retried, and fires no alarm', async () => {
    const h = await oneSource(define);

    await h.send(h.current, sent, sent);

    expect([await h.result(), h.outcomes.filter((kind) => kind !== 'queued')]).toEqual([
      applied(1),
      ['processed', 'duplicate'],
    ]);
  });

  it.each<[string, object]>([
    ['legacyIds: false', { legacyIds: false }],
    ['an id function', { id: ({ id }: { id: string }) => `acme:${id}` }],
  ])('is a duplicate after 0.23.1 applied it, with %s', async (_option, options) => {
    const h = await oneSource((r) => ({ ...define(r), ...options }));

    await h.send(h.earlier(), sent);
    await h.send(h.current, sent);

    expect(await h.result()).toEqual(applied(1));
  });

  it('continues the steps of a row that 0.23.1 left failed', async () => {
    const api = { isDown: true, calls: 0 };
    const handle: Handler = async (event, work) => {
      await work.step('call', async () => void api.calls++);
      if (api.isDown) throw new Error('unavailable');
      return count(event, work);
    };
    const h = await oneSource((r) => ({ ...define(r), on: { '*': handle } }));
    await h.send(h.earlier(), sent);
    api.isDown = false;

    await h.send(h.current, sent);

    expect([await h.result(), api.calls]).toEqual([applied(1), 1]);
  });

  it('is applied once if a retry overtakes a message that 0.23.1 queued', async () => {
    const h = await oneSource((r) => ({ ...define(r), process: 'queued' }));
    await h.earlier().deliver('shop', sent.body, sent);
    h.queues.receive(EVENTS, hours(1));

    await h.send(h.current, sent);

    expect(await h.result()).toEqual(applied(1));
    expect(
      (await h.items()).filter(({ record, expiresAt }) => record !== undefined && expiresAt === undefined),
    ).toEqual([]);
  });
});

describe('history', () => {
  it.each(CHANGED)('does not store %s again after an erasure under its former ID', async (_name, define, sent) => {
    const h = await oneSource((r) => ({ ...define(r), process: 'queued' }));
    await h.send(h.earlier(), sent);
    const [{ eventId }] = await h.json('events list');
    await h.run('events erase shop', eventId, '--reason', 'test', '--yes');

    await h.send(h.current, sent);

    expect((await h.items()).filter(({ payload }) => payload !== undefined)).toEqual([]);
  });

  it.each(CHANGED)('keeps one record of %s that is retried after the upgrade', async (_name, define, sent) => {
    const h = await oneSource((r) => ({ ...define(r), process: 'queued' }));
    await h.send(h.earlier(), sent);
    const [{ eventId }] = await h.json('events list');

    await h.send(h.current, sent, sent);

    expect(await h.json('events list')).toMatchObject([{ eventId, status: 'processed' }]);
    // A batch's body without a record is erased only when its delivery has certainly ended.
    h.clock.advance(60_000);
    expect((await h.run('events erase shop', eventId, '--reason', 'test', '--yes')).code).toBe(0);
    expect((await h.items()).filter(({ payload }) => payload !== undefined)).toEqual([]);
  });

  it("keeps the retry's record if 0.23.1 kept none", async () => {
    const h = await oneSource((r) => ({ provider: r.postmark(), process: 'queued', history: false }));
    await h.send(h.earlier(), click);

    await h.send(
      h.redefine((r) => ({ provider: r.postmark(), process: 'queued' })),
      click,
    );

    expect((await h.items()).filter(({ payload }) => payload !== undefined)).toHaveLength(1);
  });

  it.each([
    ['small', ''],
    ['large', noise(30_000)],
  ])('keeps one record and one %s body of a queued event that gets its current ID', async (_size, note) => {
    const h = await oneSource((r) => ({ provider: r.postmark(), process: 'queued' }));
    await h.earlier().deliver('shop', { ...(click.body as object), note });

    await h.current.work();
    const events = await h.json('events list');
    await h.run('events erase shop', events[0].eventId, '--reason', 'test', '--yes');

    expect(events).toMatchObject([{ status: 'processed' }]);
    expect((await h.items()).filter(({ payload }) => payload !== undefined)).toEqual([]);
    expect([...h.stored.keys()].filter((key) => key.includes('-'))).toEqual([]);
  });

  it.each([
    ['first', 'second'],
    ['second', 'first'],
  ])('erases the %s of two events with one former ID, and applies the %s', async (stream, other) => {
    const seen: unknown[] = [];
    const note: Handler = async ({ body }) => void seen.push(Object(body).MessageStream);
    const h = await oneSource((r) => ({ provider: r.postmark(), process: 'queued', history: false }));
    const change = { RecordType: 'SubscriptionChange', MessageID: 'm1', Recipient: 'ann@example.com', ChangedAt: AT };
    for (const MessageStream of ['first', 'second'])
      await h.earlier().deliver('shop', { ...change, MessageStream, SuppressSending: true });
    const tags = ({ body }: { body: unknown }) => [Object(body).MessageStream];
    await h.redefine((r) => ({ provider: r.postmark(), on: { Open: note }, unhandled: 'park', tags })).work();
    const erased = h.parked().find(({ body }) => 'bytes' in body && Buffer.from(body.bytes).includes(stream));
    await h.run(`events erase --tag ${stream} --complete --reason request --yes`);

    await h.run('dlq redrive --all --yes');
    // SQS can deliver a message again.
    h.queues.put(EVENTS, encodeEnvelope({ ...(erased ?? expect.fail()), wait: {} }));
    const { parked } = await h.result(h.redefine((r) => ({ provider: r.postmark(), on: { '*': note }, tags })));

    expect([seen, parked]).toEqual([[other], []]);
  });

  it('keeps one record of an event whose missing ID was found, and a new one if it is missing again', async () => {
    const h = await oneSource((r) => ({ provider: r.hmac(SHOP) }));
    const misspelled = h.redefine((r) => ({ provider: r.hmac({ ...SHOP, id: '$.eventId' }) }));
    const paid = { body: { id: 1001, type: 'paid' } };
    await h.send(misspelled, paid);

    await h.run('dlq redrive --all --yes').then(h.current.work);
    expect(await h.json('events list')).toMatchObject([{ eventId: '1001' }]);
    await h.send(misspelled, paid);

    expect(await h.json('events list --status parked')).toHaveLength(1);
  });
});

it("the previous release's worker applies each Drop of a current message once", async () => {
  const h = await oneSource((r) => ({ provider: r.twitch(), process: 'queued' }));
  const { body, ...sending } = drops('m1', 'd1', 'd2');
  await h.current.deliver('shop', body, sending);

  await h.previous.work();

  expect(await h.result()).toEqual(applied(2));
});
