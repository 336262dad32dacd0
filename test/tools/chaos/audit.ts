/**
 * The final checks of a proof run: each account has the expected balance, each event is committed or in the DLQ, and
 * each committed message was consumed exactly once.
 */
import { inboxEventId, inboxKey, OUTBOX_SOURCE, outboxId, sha256Hex } from '../../../lambda/core/inbox/inbox-key.ts';
import { emittedId } from '../../../lambda/core/outbox/chain.ts';
import { hasChain, PARENT_TOPIC } from './chains.ts';
import { ALWAYS, type PlannedEvent } from './plan.ts';
import type { Row, Totals } from './totals.ts';

export interface Audit {
  /** Credits in excess of one per event. */
  readonly doubleCredits: number;
  /** Events that were never credited, excluding parked events. */
  readonly lostCredits: number;
  /** Events in the dead-letter queue that were not committed. */
  readonly parked: number;
  /** Events that are neither committed nor in the dead-letter queue. */
  readonly lostEvents: number;
  /** Messages that were committed. Each committed event emits one. */
  readonly emitted: number;
  /** Messages that a consumer committed. */
  readonly children: number;
  /** Emitted messages and children that were consumed. */
  readonly consumed: number;
  /** Receipts in excess of one per message. */
  readonly doubleConsumed: number;
  /** Emitted messages that were neither consumed nor moved to the outbox DLQ. */
  readonly lostMessages: number;
  /** One line for each violation. Empty if the audit passes. */
  readonly violations: readonly string[];
}

export function audit(events: readonly PlannedEvent[], totals: Totals): Audit {
  const { ends, violations: eventViolations } = auditEvents(events, totals);
  const count = (wanted: AuditedOutcome): number => [...ends.values()].filter((end) => end === wanted).length;
  const due = events.filter((event) => ends.get(event) !== 'parked');
  const accounts = auditAccounts(due, totals.accounts);
  const messages = auditMessages(
    events.filter((event) => ends.get(event) === 'committed'),
    totals,
  );
  return {
    doubleCredits: accounts.doubleCredits,
    lostCredits: accounts.lostCredits,
    parked: count('parked'),
    lostEvents: count('lost'),
    emitted: count('committed'),
    children: messages.children,
    consumed: messages.consumed,
    doubleConsumed: messages.doubleConsumed,
    lostMessages: messages.lostMessages,
    violations: [
      ...accounts.violations,
      ...eventViolations,
      ...messages.violations,
      ...auditSteps(due, events, totals),
    ],
  };
}

type AuditedOutcome = 'committed' | 'parked' | 'lost';

function auditEvents(
  events: readonly PlannedEvent[],
  { inbox, parked }: Totals,
): { readonly ends: ReadonlyMap<PlannedEvent, AuditedOutcome>; readonly violations: readonly string[] } {
  const states = statesOf(inbox);
  const violations: string[] = [];
  const ends = new Map<PlannedEvent, AuditedOutcome>();
  for (const event of events) {
    const key = inboxKey(event.source, event.id);
    const status = states.get(key);
    const end = status === 'processed' ? 'committed' : parked.has(key) ? 'parked' : 'lost';
    ends.set(event, end);
    if (end === 'lost') violations.push(`event ${key}: ${status ?? 'no row'}, and not in the dead-letter queue`);
    if (end === 'parked' && status !== 'parked')
      violations.push(`event ${key}: in the dead-letter queue, but its row is ${status ?? 'missing'}`);
    if (end === 'committed' && event.failures === ALWAYS)
      violations.push(`event ${key}: committed, although its handler always fails`);
  }
  const planned = new Set(events.map(({ source, id }) => inboxKey(source, id)));
  const unexpected = [...parked.keys()].filter((key) => !planned.has(key));
  return { ends, violations: [...violations, ...unexpected.map((key) => `parked ${key}: was never sent`)] };
}

const statesOf = (inbox: readonly Row[]): ReadonlyMap<string, string> =>
  new Map(inbox.map((row) => [String(row['id']), String(row['status'])]));

function auditAccounts(
  due: readonly PlannedEvent[],
  rows: readonly Row[],
): Pick<Audit, 'doubleCredits' | 'lostCredits' | 'violations'> {
  const violations: string[] = [];
  let doubleCredits = 0;
  let lostCredits = 0;
  for (const { account, events, held } of byAccount(due, rows)) {
    const balance = held('balance');
    const entries = held('entries');
    const sum = events.reduce((total, { amount }) => total + amount, 0);
    doubleCredits += Math.max(0, entries - events.length);
    lostCredits += Math.max(0, events.length - entries);
    if (balance !== sum || entries !== events.length) {
      violations.push(
        `account ${account}: ${entries} credits totalling ${balance}; expected ${events.length} totalling ${sum}`,
      );
    }
  }
  return { doubleCredits, lostCredits, violations };
}

interface Account {
  readonly account: string;
  readonly events: readonly PlannedEvent[];
  readonly held: (attribute: string) => number;
}

function byAccount(events: readonly PlannedEvent[], rows: readonly Row[]): readonly Account[] {
  const owed = Map.groupBy(events, ({ account }) => account);
  const rowOf = new Map(rows.map((row) => [String(row['accountId']), row]));
  return [...new Set([...owed.keys(), ...rowOf.keys()])].map((account) => ({
    account,
    events: owed.get(account) ?? [],
    held: (attribute) => Number(rowOf.get(account)?.[attribute] ?? 0),
  }));
}

/** Checks that each committed event, and each consumed parent, produced exactly one message, with the expected ID and body. */
function auditMessages(
  committed: readonly PlannedEvent[],
  { accounts, inbox, outbox, sent, unconsumed }: Totals,
): Pick<Audit, 'children' | 'consumed' | 'doubleConsumed' | 'lostMessages' | 'violations'> {
  const emitted = new Map(
    committed.map((event) => [outboxId(inboxKey(event.source, event.id), 1), event] satisfies [string, PlannedEvent]),
  );
  const states = statesOf(inbox);
  const isConsumed = (id: string): boolean => states.get(inboxKey(OUTBOX_SOURCE, inboxEventId(id))) === 'processed';
  const parents = [...emitted].filter(([id]) => hasChain(id) && isConsumed(id));
  for (const [eventId, event] of parents)
    emitted.set(emittedId({ key: '', source: OUTBOX_SOURCE, eventId, types: [PARENT_TOPIC] }, 1), event);
  const ids = [...emitted.keys()];
  const lost = ids.filter((id) => !isConsumed(id) && !unconsumed.has(id));
  const violations = [
    ...lost.map((id) => `message ${id}: never reached the queue, or is still in it`),
    // Ignore dead-lettered duplicates of a consumed message: killing the consumer can exhaust their receive count.
    ...[...unconsumed].filter((id) => !isConsumed(id)).map((id) => `message ${id}: was moved to the outbox DLQ`),
    ...outbox.map(({ id, state }) => `message ${String(id)}: is still in the outbox, in state ${String(state)}`),
    ...ids.filter((id) => isConsumed(id) && !sent.has(id)).map((id) => `message ${id}: consumed, but never sent`),
  ];
  for (const [id, bodies] of sent) {
    const event = emitted.get(id);
    const due = event === undefined ? 'nothing' : JSON.stringify({ account: event.account, amount: event.amount });
    for (const body of bodies) if (body !== due) violations.push(`message ${id}: ${body} was sent; expected ${due}`);
  }

  let doubleConsumed = 0;
  const consumed = [...emitted].filter(([id]) => isConsumed(id)).map(([, event]) => event);
  for (const { account, events, held } of byAccount(consumed, accounts)) {
    const receipts = held('receipts');
    doubleConsumed += Math.max(0, receipts - events.length);
    if (receipts !== events.length) {
      violations.push(`account ${account}: ${receipts} receipts; expected ${events.length}`);
    }
  }
  return { children: parents.length, consumed: consumed.length, doubleConsumed, lostMessages: lost.length, violations };
}

/** Checks that each event used one idempotency key, and that a recorded step was not called again. */
function auditSteps(
  due: readonly PlannedEvent[],
  events: readonly PlannedEvent[],
  { outsideCalls: calls, callsWhenRecorded }: Totals,
): readonly string[] {
  const keysOf = (some: readonly PlannedEvent[]): ReadonlyMap<string, PlannedEvent> =>
    new Map(some.filter(({ source }) => source === 'bazaar').map((event) => [stepKey(event), event]));
  const known = keysOf(events);
  const unexpected = [...calls.keys()]
    .filter((key) => !known.has(key))
    .map((key) => `step key ${key}: belongs to no event`);
  const missing = [...keysOf(due)]
    .filter(([key]) => !calls.has(key))
    .map(([, { id }]) => `step of ${id}: was never called`);
  const repeated = [...known]
    .filter(([, { crash }]) => crash === 'in the handler, step recorded')
    .filter(([key]) => (calls.get(key) ?? 0) > (callsWhenRecorded?.get(key) ?? 1))
    .map(([key, { id }]) => `step of ${id}: called ${calls.get(key)} times although it was recorded`);
  return [...unexpected, ...missing, ...repeated];
}

/** The idempotency key of the run's only step. */
export const stepKey = ({ source, id }: PlannedEvent): string => sha256Hex(JSON.stringify([source, id, 'tell']));
