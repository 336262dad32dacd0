/** Every combination of a stored status and an operator's mark, which includes all that any release has written. */
import { expect, it } from 'vitest';
import { attentionOf, decodeRow } from '../../../lambda/adapters/dynamodb/inbox-item.ts';
import { encodeItem } from '../../../lambda/core/encoding/attribute-value.ts';
import { consumerKey } from '../../../lambda/core/inbox/inbox-key.ts';
import { type RowState, stateOf } from '../../../lambda/core/inbox/row-state.ts';
import { hours, plus, toIso } from '../../../lambda/core/time.ts';
import { T0 } from '../../support/manual-clock.ts';

const ID = 'ledger#a1#1';
const KEY = consumerKey(ID);

/** The event emits its message just after `T0`. */
const [BEFORE, AFTER, NOW, LATER] = [plus(T0, -hours(1)), plus(T0, hours(1)), plus(T0, hours(2)), plus(T0, hours(3))];

const park = (claimToken: string, at = AFTER) => ({ at: toIso(at), by: 'ada', reason: 'wrong', claimToken });
const discard = (claimToken: string, at = AFTER) => ({
  operatorPark: { ...park(claimToken, at), discard: { wasParked: true, park: park(claimToken, at) } },
  discardedUpToMs: at,
});

/** A mark counts only while it names the row's claim token, which is `now`. */
const MARKS = {
  none: {},
  park: { operatorPark: park('now') },
  'an old park': { operatorPark: park('old') },
  discard: discard('now'),
  'a discard before the last emission': discard('now', BEFORE),
  'an old discard': discard('old'),
  'a retry': { retryRequestedBy: 'now' },
  'a redrive': { lastRedrive: { hash: 'h', claimToken: 'now', sparesUpToMs: 0 } },
};

const STATUSES = {
  'claimed with a live lease': { status: 'claimed', leaseUntilMs: LATER },
  'claimed with an ended lease': { status: 'claimed', leaseUntilMs: NOW },
  failed: { status: 'failed', attention: attentionOf('failed', KEY) },
  parked: { status: 'parked', attention: attentionOf('parked', KEY) },
  cleared: { status: 'cleared' },
  processed: { status: 'processed', processedAt: toIso(AFTER) },
  superseded: { status: 'superseded', processedAt: toIso(AFTER) },
};

type Expected = { readonly otherwise: RowState } & { readonly [Mark in keyof typeof MARKS]?: RowState };

const hold = (state: RowState) => ({ park: state, discard: state, 'a discard before the last emission': state });

/** No release writes a current discard on a claimed or failed row. The park inside it would hold the message. */
const STATES: Readonly<Record<keyof typeof STATUSES, Expected>> = {
  'claimed with a live lease': { otherwise: 'running', ...hold('parking') },
  'claimed with an ended lease': { otherwise: 'crashed', ...hold('held') },
  failed: { otherwise: 'failed', ...hold('held') },
  parked: { otherwise: 'parked', discard: 'discarded', 'a discard before the last emission': 'emitted' },
  cleared: { otherwise: 'cleared' },
  processed: { otherwise: 'processed' },
  superseded: { otherwise: 'superseded' },
};

const keysOf = <T extends object>(table: T) => Object.keys(table) as (keyof T)[];

const ROWS = keysOf(STATUSES).flatMap((status) =>
  keysOf(MARKS).map((mark) => ({
    status,
    mark,
    state: STATES[status][mark] ?? STATES[status].otherwise,
    item: encodeItem({
      ...{ id: KEY, v: 1, source: 'outbox:', eventId: ID, type: 'receipt', receivedAt: toIso(T0), bodyHash: 'h' },
      ...{ claimToken: 'now', attempts: 1, failures: 1, lastError: { name: 'Error', message: 'x', at: toIso(AFTER) } },
      ...STATUSES[status],
      ...MARKS[mark],
    }),
  })),
);

it.each(ROWS)('a row that is $status, with $mark, is $state', ({ item, state }) => {
  expect(stateOf(decodeRow(item), { now: NOW, emittedAt: plus(T0, 1000) })).toBe(state);
});
