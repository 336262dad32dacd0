import { describe, expect, it } from 'vitest';
import { audit, stepKey } from '../../tools/chaos/audit.ts';
import { ALWAYS, type PlannedEvent } from '../../tools/chaos/plan.ts';
import type { Totals } from '../../tools/chaos/totals.ts';

const event = (id: string, amount: number, failures = 0): PlannedEvent => ({
  source: 'stripe',
  id,
  account: 'cus_1',
  amount,
  copies: 1,
  failures,
  refusals: 0,
  crash: undefined,
  zombie: false,
});
const events = [event('evt_1', 5), event('evt_2', 7), event('evt_3', 11, ALWAYS)];
const bodyOf = (amount: number): ReadonlySet<string> => new Set([JSON.stringify({ account: 'cus_1', amount })]);
const account = { accountId: 'cus_1', balance: 12, entries: 2, receipts: 2 };
const inbox = [
  { id: 'stripe#evt_1', status: 'processed' },
  { id: 'stripe#evt_2', status: 'processed' },
  { id: 'stripe#evt_3', status: 'parked' },
  { id: 'outbox:#stripe#evt_1#1', status: 'processed' },
  { id: 'outbox:#stripe#evt_2#1', status: 'processed' },
];
const inboxWithout = (...ids: readonly string[]) => inbox.filter(({ id }) => !ids.includes(id));
const right: Totals = {
  accounts: [account],
  outbox: [],
  inbox,
  parked: new Map([['stripe#evt_3', 1]]),
  unconsumed: new Set(),
  sent: new Map([
    ['stripe#evt_1#1', bodyOf(5)],
    ['stripe#evt_2#1', bodyOf(7)],
  ]),
  outsideCalls: new Map(),
};

describe('the audit of a fault-injection run', () => {
  it('reports no violation if every event was applied once or parked, and every message was consumed once', () => {
    expect(audit(events, right)).toEqual({
      doubleCredits: 0,
      lostCredits: 0,
      parked: 1,
      lostEvents: 0,
      emitted: 2,
      children: 0,
      consumed: 2,
      doubleConsumed: 0,
      lostMessages: 0,
      violations: [],
    });
  });

  it('allows a duplicate of a consumed message to be dead-lettered', () => {
    expect(audit(events, { ...right, unconsumed: new Set(['stripe#evt_1#1']) })).toMatchObject({ violations: [] });
  });

  it('counts an event that was parked and later applied as committed', () => {
    const parked = new Map([...right.parked, ['stripe#evt_2', 2] as const]);

    expect(audit(events, { ...right, parked })).toMatchObject({ parked: 1, emitted: 2, violations: [] });
  });

  it.each<[string, Partial<Totals>, object]>([
    ['an extra credit', { accounts: [{ ...account, balance: 17, entries: 3 }] }, { doubleCredits: 1 }],
    ['a missing credit', { accounts: [{ ...account, balance: 5, entries: 1 }] }, { lostCredits: 1 }],
    [
      'one credit applied twice and another never',
      { accounts: [{ ...account, balance: 10 }] },
      { doubleCredits: 0, lostCredits: 0 },
    ],
    [
      'a credit to an account that has no events',
      { accounts: [account, { accountId: 'x', balance: 1, entries: 1 }] },
      { doubleCredits: 1 },
    ],
    ['an extra receipt', { accounts: [{ ...account, receipts: 3 }] }, { doubleConsumed: 1 }],
    ['a missing receipt', { accounts: [{ ...account, receipts: 1 }] }, { doubleConsumed: 0, lostMessages: 0 }],
    ['an event that was never sent', { parked: new Map([...right.parked, ['stripe#evt_9', 1]]) }, { parked: 1 }],
    [
      'a parked event whose row is not marked as parked',
      { inbox: [...inboxWithout('stripe#evt_3'), { id: 'stripe#evt_3', status: 'failed' }] },
      { parked: 1 },
    ],
    [
      'a message that belongs to no event',
      { sent: new Map([...right.sent, ['stripe#evt_9#1', bodyOf(1)]]) },
      { emitted: 2, consumed: 2 },
    ],
    [
      'a message with the wrong payload',
      { sent: new Map([...right.sent, ['stripe#evt_1#1', bodyOf(6)]]) },
      { emitted: 2, consumed: 2 },
    ],
    ['a message that was consumed and never sent', { sent: new Map([['stripe#evt_1#1', bodyOf(5)]]) }, { consumed: 2 }],
    [
      'a message that is still in the outbox',
      { outbox: [{ id: 'stripe#evt_1#1', state: 'stuck' }] },
      { lostMessages: 0 },
    ],
    ['an external call that belongs to no event', { outsideCalls: new Map([['key', 1]]) }, {}],
  ])('reports %s', (_case, wrong, expected) => {
    const found = audit(events, { ...right, ...wrong });

    expect(found.violations).toHaveLength(1);
    expect(found).toMatchObject(expected);
  });

  it.each([
    ['applied once', 'processed', 2, { consumed: 2, violations: [] }],
    ['applied twice', 'processed', 3, { doubleConsumed: 1 }],
    ['lost', 'claimed', 1, { lostMessages: 1 }],
  ])('recognizes a child that was %s', (_case, status, receipts, expected) => {
    const [parent, child] = ['stripe#evt-chain#1', 'stripe#evt-chain#1.b8912b-1'];
    const found = audit([event('evt-chain', 5)], {
      ...right,
      accounts: [{ ...account, balance: 5, entries: 1, receipts }],
      inbox: [
        { id: 'stripe#evt-chain', status: 'processed' },
        { id: `outbox:#${parent}`, status: 'processed' },
        { id: `outbox:#${child}`, status },
      ],
      parked: new Map(),
      sent: new Map([parent, child].map((id) => [id, bodyOf(5)])),
    });

    expect(found).toMatchObject({ children: 1, ...expected });
  });

  it('reports a step that ran again after it was recorded, but not repeats before that', () => {
    const slip = { ...event('slip_1', 5), source: 'bazaar', crash: 'in the handler, step recorded' } as const;
    const key = stepKey(slip);
    const stepsOf = (calls: number) =>
      audit([slip], {
        ...right,
        outsideCalls: new Map([[key, calls]]),
        callsWhenRecorded: new Map([[key, 2]]),
      }).violations.filter((text) => text.startsWith('step'));

    expect(stepsOf(2)).toEqual([]);
    expect(stepsOf(3)).toEqual(['step of slip_1: called 3 times although it was recorded']);
  });

  it('reports an event that is neither committed nor in the dead-letter queue', () => {
    expect(audit(events, { ...right, parked: new Map() })).toMatchObject({ parked: 0, lostEvents: 1, lostCredits: 1 });
  });

  it('reports an event that is still claimed as lost, but does not expect a message from it', () => {
    const claimed = { id: 'stripe#evt_2', status: 'claimed' };
    const found = audit(events, {
      ...right,
      accounts: [{ ...account, balance: 5, entries: 1, receipts: 1 }],
      inbox: [...inboxWithout('stripe#evt_2', 'outbox:#stripe#evt_2#1'), claimed],
      sent: new Map([['stripe#evt_1#1', bodyOf(5)]]),
    });

    expect(found).toMatchObject({ lostEvents: 1, lostCredits: 1, emitted: 1, consumed: 1, lostMessages: 0 });
  });

  it('reports a message that never reached the queue as lost', () => {
    const found = audit(events, {
      ...right,
      accounts: [{ ...account, receipts: 1 }],
      inbox: inboxWithout('outbox:#stripe#evt_2#1'),
    });

    expect(found).toMatchObject({ emitted: 2, consumed: 1, lostMessages: 1, doubleConsumed: 0 });
    expect(found.violations).toEqual([expect.stringContaining('stripe#evt_2#1')]);
  });

  it('reports a dead-lettered message as a violation, but not as lost', () => {
    const found = audit(events, {
      ...right,
      accounts: [{ ...account, receipts: 1 }],
      inbox: inboxWithout('outbox:#stripe#evt_2#1'),
      unconsumed: new Set(['stripe#evt_2#1']),
    });

    expect(found).toMatchObject({ consumed: 1, lostMessages: 0 });
    expect(found.violations).toHaveLength(1);
  });

  it('reports a committed event whose handler always fails', () => {
    const found = audit([event('evt_1', 5), event('evt_2', 7, ALWAYS)], { ...right, parked: new Map() });

    expect(found.violations).toEqual([expect.stringContaining('always fails')]);
  });
});
