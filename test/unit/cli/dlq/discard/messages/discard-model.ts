/**
 * Runs a history of one outbox message through the real consumer, CLI and console, and judges it without reading the
 * inbox. The mail API fails throughout. At the end it recovers, and the operator redrives whatever is parked.
 *
 * - A discarded payload is not attempted or mailed again, unless a replay emits it again.
 * - The last emission is mailed, unless the operator has discarded it: by its ID, or by the reason that it was parked for.
 */
import { type DurationMs, hours } from '../../../../../../lambda/core/time.ts';
import { Permanent } from '../../../../../../lambda/oncehook.ts';
import { aCorrectingMailer } from '../../../../../support/history/a-mailer.ts';

export const PARKS = ['reject', 'outage', 'park and wait'] as const;
export const COPIES = ['copy the first', 'copy the last', 'correct'] as const;
export const REDRIVES = ['redrive all', 'redrive one', 'redrive by reason'] as const;
export const DISCARDS = [
  'discard by first reason',
  'discard by last reason',
  'discard one',
  'discard by ID',
  'discard in the console',
] as const;
export const OTHERS = ['fail', 'park', 'hide'] as const;

type Action = (typeof PARKS | typeof COPIES | typeof REDRIVES | typeof DISCARDS | typeof OTHERS)[number];

export interface History {
  readonly isFifo: boolean;
  readonly hasSteps: boolean;
  /** Whether the message's row lacks its park reason until the first discard, as an old row does. */
  readonly isOld: boolean;
  readonly actions: readonly Action[];
}

export type Mailer = Awaited<ReturnType<typeof aCorrectingMailer>>;
type Copy = ReturnType<Mailer['queues']['messages']>[number];

const ID = 'ledger#a1#1';
const addressOf = ({ body }: Copy): string => JSON.parse(body).to;

async function removeParkReasons({ stage }: Mailer): Promise<void> {
  for (const { lastError, ...row } of await stage.items('inbox')) {
    if (typeof lastError !== 'object' || lastError === null || !('parkedAs' in lastError)) continue;
    const { parkedAs: _, ...error } = lastError;
    await stage.put('inbox', { ...row, lastError: error });
  }
}

/** Returns the rules that the history broke. @param plant Damages the system, to test the model. */
export async function runHistory(history: History, plant?: (m: Mailer) => void): Promise<readonly string[]> {
  const m = await aCorrectingMailer(history);
  const { api, clock, queues, urls } = m;
  let { isOld } = history;
  plant?.(m);
  const violations: string[] = [];
  const emitted: Copy[] = [];
  const last = (): Copy => emitted.at(-1) as Copy;
  const deadLetters = (): readonly Copy[] => queues.messages(urls.outboxDlq);
  /** The addresses that must not be attempted, and those that must not be mailed from a saved step. */
  const discarded = new Set<string>();
  const discardedSteps = new Set<string>();
  let isWanted = true;
  let isHidden = false;
  /** Why the last emission was last parked, and `operator` if a copy has been stopped since. */
  let parkedAs: readonly string[] = [];
  /** Whether an older payload was attempted after the last emission. */
  let isOvertaken = false;

  async function dispatch(): Promise<void> {
    await m.dispatch();
    emitted.push(queues.messages(urls.outbox).at(-1) as Copy);
    discarded.delete(addressOf(last()));
    discardedSteps.delete(addressOf(last()));
    [isWanted, parkedAs, isOvertaken] = [true, [], false];
  }

  /** Lets the consumer run after each of these delays, until its queue is empty. */
  async function consume(...delays: readonly DurationMs[]): Promise<void> {
    const [attempts, outcomes] = [api.attempted.length, m.messageOutcomes.length];
    for (const delay of delays) {
      if (m.inQueue('outbox').length === 0) break;
      clock.advance(delay);
      await m.consume();
      if (isOld) await removeParkReasons(m);
    }
    for (const outcome of m.messageOutcomes.slice(outcomes)) if (outcome.kind === 'parked') parkedAs = [outcome.reason];
    for (const to of api.attempted.slice(attempts)) {
      if (discarded.has(to)) violations.push(`${to} ran after its discard`);
      isOvertaken ||= to !== addressOf(last());
    }
  }

  async function replay(to: string): Promise<void> {
    m.release('next', { on: { paid: async (_event, work) => void work.emit('receipt', { to }, { group: 'cus_a' }) } });
    await m.run(`events replay ledger a1 --reason wrong-${emitted.length} --yes`);
    await m.workAll();
    await dispatch();
  }

  /** Hides the first dead letter during a command, as another operator's scan does. */
  async function whileHidden<T>(command: () => Promise<T>): Promise<T> {
    if (isHidden) queues.receive(urls.outboxDlq, 500);
    isHidden = false;
    return command();
  }

  async function discard(selection: string, because?: string): Promise<void> {
    isOld = false;
    const before = deadLetters();
    const { notes, printed } = await whileHidden(async () => {
      if (selection !== 'console') return m.run(`dlq discard --queue outbox ${selection} --reason wrong --yes --json`);
      const [result] = await m.call('discard', { keys: [ID], queue: 'outbox', by: 'ada', reason: 'wrong' });
      return { notes: result.warning ?? '', printed: result.ok === true ? [ID] : [] };
    });
    if (printed.length === 0) return;
    const deleted = before.filter(({ id }) => !deadLetters().some((each) => each.id === id));
    const isCurrent = (each: Copy): boolean => addressOf(each) === addressOf(last());
    // An operator who deletes the only copy has meant it, whatever its reason.
    const hasNoOther = !deadLetters().some(isCurrent) && m.inQueue('outbox').length === 0;
    const isHold = printed.some((line) => line.includes('"held:'));
    if (
      because === undefined ||
      isHold ||
      (deleted.some(isCurrent) && (hasNoOther || isMeant(because, deleted, notes)))
    )
      isWanted = false;

    const continues = notes.includes('was not stopped');
    // An accepted limit: the correction can reuse a step that the wrong message ran after the replay.
    for (const to of (continues ? deleted.filter((each) => !isCurrent(each)) : emitted).map(addressOf)) {
      discarded.add(to);
      if (!continues || !isOvertaken) discardedSteps.add(to);
    }
  }

  /** Whether a discard by this reason may stop the last emission. */
  function isMeant(because: string, deleted: readonly Copy[], notes: string): boolean {
    if (parkedAs.includes(because)) return true;
    if (!deleted.some(({ attributes }) => attributes['createdAt'] === last().attributes['createdAt'])) return false;
    // An accepted limit: the discard warns, and stops the redrive of an equal dead letter.
    if (notes.includes('stops that too')) return true;
    // A row without a park reason can refute only `permanent`, which is then the reason of every second copy.
    return history.isOld && because !== 'permanent';
  }

  const reasonAt = (index: number): string => deadLetters().at(index)?.attributes['reason'] ?? 'operator';
  const redrive = (selection: string) => whileHidden(() => m.run(`dlq redrive --queue outbox ${selection}`));
  const copy = ({ body, attributes, groupId }: Copy): unknown => queues.put(urls.outbox, body, attributes, groupId);
  async function park(): Promise<void> {
    if (m.inQueue('outbox').length > 0) parkedAs = [...parkedAs, 'operator'];
    await m.run('events park ledger a1 --messages --reason wait --yes');
  }
  const UNTIL_EMPTY = Array.from({ length: 12 }, () => hours(1));
  const actions: Record<Action, () => unknown> = {
    fail: () => consume(hours(1)),
    outage: () => consume(hours(1), hours(20), ...UNTIL_EMPTY),
    async reject() {
      api.fail(() => new Permanent('no such address'));
      await consume(...UNTIL_EMPTY);
      api.fail();
    },
    park,
    'park and wait': () => park().then(() => consume(...UNTIL_EMPTY)),
    'copy the first': () => copy(emitted[0] as Copy),
    'copy the last': () => copy(last()),
    correct: () => replay(`correction-${emitted.length}@example.com`),
    'redrive all': () => redrive('--all'),
    'redrive one': () => redrive('--all --max 1'),
    'redrive by reason': () => redrive(`--because ${reasonAt(0)}`),
    'discard by first reason': () => discard(`--because ${reasonAt(0)}`, reasonAt(0)),
    'discard by last reason': () => discard(`--because ${reasonAt(-1)}`, reasonAt(-1)),
    'discard one': () => discard('--max 1 --all'),
    'discard by ID': () => discard(`--id ${ID}`),
    'discard in the console': () => discard('console'),
    hide() {
      isHidden = true;
    },
  };

  api.fail();
  await m.payAs('cus_a', 'a1');
  await dispatch();
  for (const action of history.actions) {
    clock.advance(1000);
    await actions[action]();
  }

  api.recover();
  isHidden = false;
  copy(emitted[0] as Copy);
  for (let round = 0; round < 3 && api.mailed.length === 0; round += 1) {
    await consume(...UNTIL_EMPTY);
    clock.advance(60_000);
    await redrive('--id a1');
    await consume(...UNTIL_EMPTY);
  }
  for (const to of api.mailed) if (discardedSteps.has(to)) violations.push(`${to} was mailed after its discard`);
  if (api.mailed.length > 1) violations.push('the message was mailed twice');
  if (isWanted && api.mailed.length === 0) violations.push(`${addressOf(last())} was lost`);
  return [...new Set(violations)];
}
