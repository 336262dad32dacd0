/** The behaviour that an attempt must have on every store. */
import { expect } from 'vitest';
import { type OrderRule, Permanent, RetryLater } from '../../../lambda/oncehook.ts';
import { type Body, createGate, KEY, LEASE_MS } from '../../support/postgres/fixture.ts';
import { type Apply, credit, describeStores } from '../../support/postgres/stores.ts';

const order: OrderRule<Body> = { resource: () => 'a', sequence: (event) => event.body.sequence };

const failing =
  (error: Error): Apply =>
  (event, work) =>
    credit(event, work).then(() => Promise.reject(error));

const named: Apply = async (_event, work) => {
  work.alsoOnce('in_1');
  await work.add(10);
};

describeStores({
  async 'commits writes, messages and the result once'(f) {
    const handle = f.handler((event, work) => credit(event, work).then(() => ({ ok: true })));

    expect([await f.send(handle), await f.send(handle)]).toMatchObject([{ kind: 'processed' }, { kind: 'duplicate' }]);
    expect([await f.balance(), await f.payloads()]).toEqual([10, ['evt_1']]);
    expect(await f.stage.items('inbox')).toMatchObject([{ result: { ok: true } }]);
    expect(f.measures).toEqual([{ fromLapsed: false, handler: 0, commit: 0, conflicts: 0 }]);
  },

  async 'counts failures, keeps none of their writes, and parks after the last'(f) {
    const handle = f.handler(failing(new Error('down')));

    expect(await f.send(handle)).toMatchObject({ kind: 'failed', attempt: 1 });
    expect(await f.send(handle)).toMatchObject({ kind: 'parked', reason: 'max-attempts' });
    expect([await f.balance(), await f.payloads(), f.parked.length]).toEqual([0, [], 1]);
  },

  async 'parks a permanent failure at once'(f) {
    expect(await f.send(f.handler(failing(new Permanent('bad'))))).toMatchObject({ reason: 'permanent', attempt: 1 });
  },

  async 'does not count RetryLater'(f) {
    expect(await f.send(f.handler(failing(new RetryLater(30, 'not yet'))))).toMatchObject({ retryAfterSeconds: 30 });
    expect(await f.send(f.handler(credit))).toEqual({ kind: 'processed', attempt: 1 });
  },

  async 'does not count a claim that used up the invocation'(f) {
    f.stage.intercept(({ name }) => void (name === 'PutItemCommand' && f.clock.advance(9000)));
    expect(await f.send(f.handler(credit))).toEqual({ kind: 'too-little-time' });
    f.stage.intercept(undefined);

    expect(await f.send(f.handler(credit))).toEqual({ kind: 'processed', attempt: 1 });
  },

  async 'parks an event whose attempts all crashed'(f) {
    for (const crash of [createGate(), createGate()]) {
      void f.send(f.handler(credit, crash.pass));
      await crash.reached;
      f.clock.advance(LEASE_MS);
    }

    expect(await f.send(f.handler(credit))).toMatchObject({ kind: 'parked', reason: 'crashes' });
  },

  async 'commits nothing of a frozen attempt'(f) {
    const freeze = createGate();
    const frozen = f.send(f.handler(credit, freeze.pass));
    await freeze.reached;
    f.clock.advance(LEASE_MS);

    await f.send(f.handler(credit));
    freeze.open();
    await frozen;

    expect([await f.balance(), await f.payloads()]).toEqual([10, ['evt_1']]);
    expect(f.measures[0]).toMatchObject({ fromLapsed: true });
  },

  async 'supersedes a stale event'(f) {
    const rule = { order, handle: f.handler(credit) };
    await f.send(rule, { id: 'new', sequence: 2 });

    expect([(await f.send(rule)).kind, await f.balance()]).toEqual(['superseded', 10]);
  },

  async 'treats a twin as a duplicate'(f) {
    await f.send(f.handler(named), { id: 'twin' });

    expect([(await f.send(f.handler(named))).kind, await f.balance()]).toEqual(['duplicate', 10]);
  },

  async 'reruns after a conflict without repeating a step or a message'(f) {
    let [runs, calls] = [0, 0];
    const handle = f.handler(
      async (event, work) => {
        await credit(event, work);
        if (++runs === 1) await work.conflict();
      },
      (_event, work) => work.step('call', async () => ++calls),
    );

    expect(await f.send(handle)).toEqual({ kind: 'processed', attempt: 1 });
    expect([runs, calls, await f.balance(), await f.payloads()]).toEqual([2, 1, 10, ['evt_1']]);
  },

  async 'gives a rerun unchanged input, and reports the conflict'(f) {
    const seen: unknown[] = [];
    const handle = f.handler(async (event, work) => {
      seen.push([event.body.sequence, { ...event.headers }, event.rawBody[0]]);
      Object.assign(event.body, { sequence: event.body.sequence / 100 });
      Object.assign(event.headers, { changed: 'yes' });
      event.rawBody.fill(0);
      if (seen.length < 3) await work.conflict();
    });

    await f.send(handle, { sequence: 4900 });

    expect(seen).toEqual([seen[0], seen[0], seen[0]]);
    expect(f.measures.map(({ conflicts }) => conflicts)).toEqual([1, 1, 0]);
  },

  async 'does not start the handler of a stale event'(f) {
    await f.send({ order, handle: f.handler(credit) }, { id: 'new', sequence: 2 });
    let started = 0;

    const outcome = await f.send({ order, handle: f.handler(credit, () => ++started) });

    expect([outcome.kind, started]).toEqual(['superseded', 0]);
  },

  async 'supersedes an event that became stale and then failed'(f) {
    const overtaken = async () => {
      await f.send({ order, handle: f.handler(credit) }, { id: 'new', sequence: 2 });
      throw new Permanent('the item was deleted');
    };

    expect(await f.send({ order, handle: f.handler(credit, overtaken) })).toMatchObject({ kind: 'superseded' });
  },

  async 'fails the attempt when the handler returns an error Response'(f) {
    const responding = (status: number) =>
      f.handler((event, work) => credit(event, work).then(() => new Response('private', { status })));

    const failed = await f.send(responding(500));

    expect(failed).toMatchObject({ kind: 'failed', error: { message: expect.stringContaining('status 500') } });
    expect([(await f.send(responding(200))).kind, await f.balance()]).toEqual(['processed', 10]);
  },

  async 'repeats a step that returned an error Response'(f) {
    const statuses = [503, 200];
    const handle = f.handler(credit, (_event, work) =>
      work.step('call', async () => new Response('', { status: statuses.shift() ?? 400 })),
    );

    expect([(await f.send(handle)).kind, (await f.send(handle)).kind, statuses]).toEqual(['failed', 'processed', []]);
  },

  async 'keeps the ID of each message across replays that add, drop and reorder topics'(f) {
    for (const topics of [['receipt'], ['ship', 'receipt'], [], ['audit'], ['receipt', 'receipt', 'ship']]) {
      await f.send(f.handler(async (_event, work) => void topics.map((topic) => work.emit(topic, {}))));
      await f.clear();
    }

    const messages = (await f.stage.items('outbox')).map(({ id, topic }) => `${String(id).at(-1)} ${topic}`);
    expect(messages.sort()).toEqual(['1 receipt', '2 ship', '3 audit', '4 receipt']);
  },

  async "takes the topics of an earlier release's event from its consumed messages"(f) {
    await f.send(f.handler(credit));
    const [{ topics: _topics, ...row } = {}] = await f.stage.items('inbox');
    await f.stage.put('inbox', row);
    await f.send(async () => {}, { source: 'outbox:', id: `${KEY}#1`, event: { types: ['receipt'] } });
    await f.clear();

    await f.send(f.handler(async (_event, work) => void ['ship', 'receipt'].map((topic) => work.emit(topic, {}))));

    const messages = (await f.stage.items('outbox')).map(({ id, topic }) => `${String(id).at(-1)} ${topic}`);
    expect(messages.sort()).toEqual(['1 receipt', '2 ship']);
  },

  async 'keeps the alsoOnce names of events and of messages apart'(f) {
    const kinds = [];
    for (const [n, source] of ['bazaar', 'outbox:', 'outbox:', 'bazaar'].entries()) {
      kinds.push((await f.send(f.handler(named), { source, id: `id_${n}` })).kind);
    }

    expect(kinds).toEqual(['processed', 'processed', 'duplicate', 'duplicate']);
  },

  async 'honours a name that a message took under an earlier release'(f) {
    await f.send(f.handler(named));
    const name = (await f.stage.items('inbox')).find(({ id }) => id === 'also:#in_1');
    await f.stage.put('inbox', { ...name, appliedAs: 'outbox:#earlier' });

    expect(await f.send(f.handler(named), { source: 'outbox:' })).toMatchObject({ kind: 'duplicate' });
  },

  async 'postpones an event that keeps conflicting, uncounted'(f) {
    const outcome = await f.send(f.handler(async (_event, work) => void (await work.conflict())));

    expect(outcome.kind).toBe('retry-later');
    expect(await f.send(f.handler(credit))).toEqual({ kind: 'processed', attempt: 1 });
  },

  async 'keeps an ambiguous event parked until it is forced'(f) {
    await f.send(async () => {}, { id: 'old' });
    const earlierIds = [{ eventId: 'old', idRule: 2, onOtherBody: 'ambiguous', shared: 'collision' }] as const;
    const handle = f.handler(credit);

    expect(await f.send(handle, { event: { idRule: 3, earlierIds } })).toMatchObject({ reason: 'ambiguous-id' });
    expect(await f.send(handle)).toMatchObject({ reason: 'ambiguous-id' });
    expect([(await f.send(handle, { accepted: ['ambiguous-id'] })).kind, await f.balance()]).toEqual(['processed', 10]);
  },
});
