import { expect } from 'vitest';
import { createOperatorInbox } from '../../../cli/aws/operator-inbox.ts';
import { createOperatorSequences } from '../../../cli/aws/operator-sequences.ts';
import { supersessionsOf } from '../../../cli/records/sequence-report.ts';
import { planReset, resetSequence } from '../../../cli/sequence/reset.ts';
import { forTenant } from '../../../lambda/core/inbox/tenant-keys.ts';
import { days, toIso } from '../../../lambda/core/time.ts';
import { defineSources, type OrderRule, standardWebhooks } from '../../../lambda/oncehook.ts';
import { TABLES } from '../../support/config.ts';
import type { Body } from '../../support/postgres/fixture.ts';
import { credit, describeStores, duringCommit, type StoreFixture } from '../../support/postgres/stores.ts';

const MINUTE = 60_000;

interface Program extends Partial<OrderRule<Body>> {
  /**
   * Whether equal versions from different sources have the same `alsoOnce` name. If this is omitted, the handler does
   * not call `alsoOnce`.
   */
  readonly twins?: boolean;
}

/**
 * Returns a function that delivers events and lists their outcomes. `a2` is version 2 from source `a`. The scope `own`
 * stands for one scope per source.
 */
function deploy(f: StoreFixture, { twins, ...options }: Program = {}) {
  const order: OrderRule<Body> = { resource: () => 'r', sequence: ({ body }) => body.sequence, ...options };
  const handle = f.handler(async (event, work) => {
    if (twins !== undefined) work.alsoOnce(twins ? `change-${event.body.sequence}` : event.id);
    await credit(event, work);
  });
  const sourceOf = (name: string) => {
    const changed = { handle, order: order.scope === 'own' ? { ...order, scope: name } : order };
    return [name, { provider: standardWebhooks(), on: { changed } }] as const;
  };
  const sources = defineSources(
    Object.fromEntries((order.scope === undefined ? ['a'] : ['a', 'b', 'c']).map(sourceOf)),
  );
  return async (ids: string, type = 'changed', tenant?: string): Promise<string> => {
    const outcomes: string[] = [];
    for (const id of ids.split(' ')) {
      const { orderPeers } = sources.get(id.charAt(0))?.rules.get('changed') ?? expect.unreachable();
      const rule = { ...sourceOf(id.charAt(0))[1].on.changed, orderPeers };
      const sequence = Number.parseInt(id.slice(1), 10);
      outcomes.push(
        (await f.send(rule, { id, source: forTenant(id.charAt(0), tenant), sequence, event: { types: [type] } })).kind,
      );
    }
    return outcomes.join(' ');
  };
}

const recordOf = ({ stage: { client } }: StoreFixture, key: string) =>
  createOperatorInbox({ client, table: TABLES.inbox, isLocal: true }).read(key);

async function reset(f: StoreFixture, key: string): Promise<void> {
  const sequences = createOperatorSequences({ client: f.stage.client, table: TABLES.sequences, isLocal: true });
  for (const planned of await planReset(sequences, await recordOf(f, key))) {
    await resetSequence(sequences, planned, { at: toIso(f.clock.now()), by: 'test', reason: 'wrong unit' });
  }
}

describeStores({
  async 'orders the sources of one scope together'(f) {
    const send = deploy(f, { twins: true, scope: 'billing' });

    expect(await send('a2 b1 b2 b4 a3 c3')).toBe('processed superseded superseded processed superseded superseded');
  },

  async 'applies the lower version of a source in another scope at once, and keeps each stored sequence'(f) {
    await deploy(f, { twins: false })('a7');
    const send = deploy(f, { twins: false, scope: 'own' });

    expect(await send('b3 a6 b2 a8')).toBe('processed superseded superseded processed');
  },

  async 'keeps the order of twins when a scope is added or renamed'(f) {
    await deploy(f, { twins: true })('a2');

    expect(await deploy(f, { twins: true, scope: 'one' })('b1 b4')).toBe('superseded processed');
    expect(await deploy(f, { twins: true, scope: 'two' })('a3')).toBe('superseded');
  },

  async 'replays a change through a twin only after its name is cleared'(f) {
    const send = deploy(f, { twins: true, scope: 'billing' });
    await send('a2 b2 b2-twin');

    for (const twin of ['b2', 'b2-twin']) {
      await f.clear(`b#${twin}`);
      expect(await send(twin)).toBe('duplicate');
      await f.clear(`b#${twin}`);
      await f.clear('also:#change-2');
      expect(await send(twin)).toBe('processed');
    }
    expect(await f.balance()).toBe(30);
  },

  async 'supersedes a replayed tie that is not a twin'(f) {
    await deploy(f)('a2 a2-other');

    for (const program of [{}, { twins: false }]) {
      await f.clear('a#a2-other');
      expect(await deploy(f, program)('a2-other')).toBe('superseded');
    }
  },

  async 'records why an event was superseded, and warns if the types differ'(f) {
    const send = deploy(f);

    await send('a5 a4', 'updated');
    await send('a3', 'created');

    expect(supersessionsOf(await recordOf(f, 'a#a3'))).toEqual([
      { key: 'a#r', sequence: '3', lastSequence: '5', holder: 'a#a5' },
    ]);
    expect(f.warnings).toMatchObject([{ fields: { type: 'created', supersededByType: 'updated' } }]);
  },

  async 'resets the sequences of a source and its scope to a superseded event'(f) {
    const send = deploy(f, { scope: 'billing' });
    await send('a50 a6');

    await reset(f, 'a#a6');
    await f.clear('a#a6');

    expect(await send('a5 a6 b8 a7')).toBe('superseded processed processed superseded');
  },

  async 'resets the sequences of one tenant only'(f) {
    const send = deploy(f, { twins: false, scope: 'billing' });
    for (const tenant of ['acme', 'beta']) await send('a50 a6', 'changed', tenant);

    await reset(f, 'a/acme#a6');

    expect(await send('a7', 'changed', 'beta')).toBe('superseded');
    expect(await send('a7', 'changed', 'acme')).toBe('processed');
  },

  async 'applies a second reset that follows an unused one'(f) {
    const send = deploy(f);
    await send('a50 a6');
    await reset(f, 'a#a6');
    await send('a3');
    f.clock.advance(MINUTE);

    await reset(f, 'a#a3');

    expect(await send('a2 a4 a7')).toBe('superseded processed processed');
  },

  async 'uses a reset only once'(f) {
    const send = deploy(f);
    await send('a50 a6');
    await reset(f, 'a#a6');
    await f.clear('a#a50');

    expect(await send('a7 a50 a8')).toBe('processed processed superseded');
  },

  async 'does not apply a reset to a later position'(f) {
    const send = deploy(f);
    await send('a50 a6');
    await reset(f, 'a#a6');

    expect(await send('a60 a7')).toBe('processed superseded');
  },

  async 'compares timestamps at full precision, and with Date.parse values'(f) {
    const steps = [
      [Date.parse('2026-12-01T10:00:39.123Z'), 'processed'],
      ['2026-12-01T10:00:39.122999Z', 'superseded'],
      ['2026-12-01T10:00:39.123100Z', 'processed'],
      ['2026-12-01T10:00:39.123900Z', 'processed'],
      ['2026-12-01T12:00:39.1239+02:00', 'superseded'],
      ['2026-12-01T10:00:39.123899999Z', 'superseded'],
      ['2026-12-01T10:00:39.123900001Z', 'processed'],
      [Date.parse('2026-12-01T10:00:39.124Z'), 'processed'],
    ] as const;

    for (const [n, [sequence, outcome]] of steps.entries()) {
      expect([sequence, await deploy(f, { sequence: () => sequence })(`a${n}`)]).toEqual([sequence, outcome]);
    }
    expect(supersessionsOf(await recordOf(f, 'a#a5'))).toMatchObject([
      { lastSequence: '1796119239123.9', holder: 'a#a3' },
    ]);
  },
});

const named = (f: StoreFixture) =>
  f.handler(async (event, work) => {
    work.alsoOnce('payment', { amount: event.body.sequence });
    await credit(event, work);
  });
const LATE_TWIN = { kind: 'parked', reason: 'permanent', error: { name: 'LateTwin' } };
const nameRowOf = async (f: StoreFixture) => (await f.stage.items('inbox')).find(({ id }) => id === 'also:#payment');

describeStores({
  async 'skips a twin until the window ends, and then parks it until the name is cleared'(f) {
    await f.send(named(f));
    expect(await nameRowOf(f)).not.toHaveProperty('expiresAt');
    f.clock.advance(days(14) - 1000);
    expect(await f.send(named(f), { id: 'in time' })).toMatchObject({ kind: 'duplicate' });
    f.clock.advance(1000);

    for (const sequence of [1, 2]) expect(await f.send(named(f), { id: 'late', sequence })).toMatchObject(LATE_TWIN);
    expect(await f.balance()).toBe(10);

    await f.clear('also:#payment');
    expect(await f.send(named(f), { id: 'late', sequence: 2 })).toMatchObject({ kind: 'processed' });
    expect(await f.send(named(f), { id: 'its twin', sequence: 2 })).toMatchObject({ kind: 'duplicate' });
    expect(await f.balance()).toBe(20);
  },

  async 'parks a late twin again if another is taking the cleared name at that moment'(f) {
    const sendAs = (id: string) => async () => (await f.send(named(f), { id })).kind;
    await f.send(named(f));
    f.clock.advance(days(15));
    for (const id of ['r1', 'r2']) await sendAs(id)();
    await f.clear('also:#payment');

    const outcomes = await duringCommit(f, sendAs('r1'), sendAs('r2'));

    expect([outcomes.toSorted(), await f.balance()]).toEqual([['parked', 'processed'], 20]);
  },

  async 'skips a late twin of a name that prepare gives with forever'(f) {
    const welcome = f.handler(credit, async (_event, work) => work.alsoOnce('welcome', undefined, { forever: true }));
    await f.send(welcome);
    f.clock.advance(days(15));

    expect([(await f.send(welcome, { id: 'late' })).kind, await f.balance()]).toEqual(['duplicate', 10]);
  },

  async 'parks a late twin before its step, although PostgreSQL has pruned the name'(f) {
    await f.send(named(f));
    f.clock.advance(days(15));
    await f.sql('delete from oncehook.oncehook_events');
    let calls = 0;
    const calling = f.handler(credit, async (_event, work) => {
      work.alsoOnce('payment');
      await work.step('call', async () => ++calls);
    });

    expect([await f.send(calling, { id: 'late' }), calls]).toMatchObject([LATE_TWIN, 0]);
  },

  async 'parks the holder of a name if it is sent again after its own row has expired'(f) {
    await f.send(named(f));
    f.clock.advance(days(15));
    await f.sql('delete from oncehook.oncehook_events');

    expect([await f.send(named(f)), await f.balance()]).toMatchObject([LATE_TWIN, 10]);
  },

  async 'removes the TTL of a name from 0.23.1 when it parks a late twin'(f) {
    await f.send(named(f));
    const { dedupUntil, ...row } = (await nameRowOf(f)) ?? {};
    await f.stage.put('inbox', { ...row, expiresAt: dedupUntil });
    f.clock.advance(days(15));

    expect(await f.send(named(f), { id: 'late' })).toMatchObject(LATE_TWIN);
    expect(await nameRowOf(f)).toEqual({ ...row, dedupUntil });
  },
});
