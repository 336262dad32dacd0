/**
 * The checks that decide whether an event may be applied. Each one also writes its row, and so holds a lock until the
 * transaction ends. If SQL has no row for a sequence or name, the one in DynamoDB is used, so that a rule can switch to
 * `db.handler`.
 */

import type { ChangeName } from '../../../core/inbox/change-name.ts';
import { decideClaim } from '../../../core/inbox/claim-verdict.ts';
import { expiryOf, keepsRow, mayBeForgotten } from '../../../core/inbox/dedup-window.ts';
import type { EventOrder } from '../../../core/inbox/order.ts';
import type { EpochMs } from '../../../core/time.ts';
import { plus, seconds } from '../../../core/time.ts';
import {
  compareWithHolder,
  findTwin,
  findTwinConflict,
  isStillLate,
  judgeHeldName,
  type TwinFound,
} from '../../../process/handler/find-twin.ts';
import { retryWrite } from '../../../process/retry-write.ts';
import { possiblyApplied } from '../../../process/settle.ts';
import type { Attempt, ProcessDeps } from '../../../process/store.ts';
import type { Verdict } from '../../../process/verdict.ts';
import { namedError } from '../transaction/errors.ts';
import { type TransactionDeps, transact } from '../transaction/retry.ts';
import type { RecordId, SqlStore } from '../transaction/tables.ts';
import { PERMANENT_OFFSET_SECONDS } from '../transaction/tables.ts';
import { advanceOrder } from './advance-order.ts';
import { decodeOutput } from './output.ts';

/** One attempt of a SQL handler. */
export interface SqlAttempt extends Attempt {
  readonly deps: ProcessDeps & TransactionDeps;
  readonly record: RecordId;
  /** No transaction starts or commits after this. */
  readonly deadline: EpochMs;
}

/** What is known so far about the change that an event makes: its order and its `alsoOnce` name. */
export interface Change {
  readonly order?: EventOrder | undefined;
  readonly alsoOnce?: ChangeName | undefined;
  /** Whether the handler has yet to start, and may still call `alsoOnce`. */
  readonly isEarly?: boolean;
}

/**
 * Runs the checks in a transaction that is rolled back. Unlike a `SELECT`, this waits for a commit that is still in
 * flight, and fails on a replica that could be behind.
 */
export const inspect = (attempt: SqlAttempt, change: Change = {}): Promise<Verdict | undefined> =>
  transact(attempt.deps, attempt.deadline, async ({ store }) => ({
    end: 'rollback',
    value: (await checkRecord(attempt, store)) ?? (await checkChange(attempt, store, change)),
  }));

const OTHER_INBOX =
  'PostgreSQL has a record of this event from another inbox, so the handler did not run. If two receivers must both apply it, give each its own schema.';

/** Inserts the event's record. If a record already exists, returns the verdict that follows from it. */
export async function checkRecord(
  { deps, claim, record, warnings }: SqlAttempt,
  store: SqlStore,
): Promise<Verdict | undefined> {
  // The record lasts as long as the inbox row, or a comparison of the two after a restore would report its commit as lost.
  const expiresAt = expiryOf(
    plus(deps.clock.now(), seconds(keepsRow(claim.event) ? PERMANENT_OFFSET_SECONDS : 0)),
    deps.window,
  );
  const found = await store.insertRecord(record, expiresAt);
  if (found === undefined) return undefined;
  if (record.minGap === undefined && found.generation > record.generation) {
    // This error is rarely stored. Usually an operator's replay wrote the newer record and took over the claim, so this
    // attempt can no longer write to the inbox row.
    const message = 'PostgreSQL has a newer record of this event. Give each receiver its own schema.';
    return { kind: 'unavailable', error: namedError('NewerRecord', message) };
  }
  if (found.output !== undefined) {
    const { warnings: stored = [], ...output } = decodeOutput(found.output);
    for (const warning of stored) warnings.add(warning);
    const isOwn = found.generation === record.generation;
    if (!isOwn) {
      warnings.add('applied-elsewhere');
      deps.telemetry.warn(OTHER_INBOX, { source: claim.event.source, eventId: claim.event.eventId });
    }
    // The inbox that wrote the record also sends its messages.
    const messages = isOwn ? output.messages : [];
    // The record of an earlier version does not name its release, which must not be taken for this one.
    return { kind: 'applied', output: { applied: {}, ...output, messages } };
  }
  const message =
    "The handler ran COMMIT on work.tx and did not finish. Undo its writes, delete the event's row from oncehook_events, then redrive.";
  return possiblyApplied({ deps }, new Error(message));
}

/**
 * Takes the `alsoOnce` name and advances the sequences. Returns a verdict instead if the event must not be applied.
 * Safe to repeat within a transaction.
 */
export async function checkChange(
  attempt: SqlAttempt,
  store: SqlStore,
  { order, alsoOnce, isEarly }: Change,
): Promise<Verdict | undefined> {
  const twin = alsoOnce === undefined ? undefined : await checkName(attempt, store, alsoOnce);
  if (twin !== undefined || order === undefined) return twin;
  return advanceOrder(attempt, store, { order, alsoOnce, isEarly });
}

async function checkName(
  { deps, claim, context, invocation, readWindows }: SqlAttempt,
  store: SqlStore,
  name: ChangeName,
): Promise<TwinFound | undefined> {
  const conflict = findTwinConflict(claim, name);
  if (conflict !== undefined) return conflict;
  const read = (key: string) => retryWrite(deps, invocation, () => deps.inbox.read(key));
  const holder = await store.lockName(name.key, claim.event.key);
  const nameRow = await read(name.key);
  const now = deps.clock.now();
  if (holder !== claim.event.key) {
    // `inbox clear also: NAME` frees the name only from the event that held it when the command ran. An event that has
    // taken the name since keeps it.
    const isCleared = nameRow?.status === 'cleared' && nameRow.appliedAs === holder;
    const holderRow = await read(holder);
    const isExpired = holderRow === undefined || decideClaim(holderRow, claim.token, now).kind === 'forgotten';
    if (!isCleared && !isExpired) {
      if (nameRow?.appliedAs === holder) return judgeHeldName(claim, name, nameRow, now);
      if (nameRow !== undefined && isStillLate(claim, name, nameRow))
        return { kind: 'late-twin', row: { ...nameRow, appliedAs: holder } };
      if (name.facts === undefined) return compareWithHolder(name, holder, undefined);
      // The holder is not yet marked in DynamoDB, so its facts come from its record. That takes a new statement,
      // because the record may have been committed while `lockName` waited.
      const held = decodeOutput((await store.readOutput(holder)) ?? '{}').alsoOnce;
      return compareWithHolder(name, holder, held?.key === name.key ? held.facts : undefined);
    }
    await store.transferName(name.key, claim.event.key);
  }
  const age = { ...claim.event, receivedAt: claim.receivedAt };
  const isOld =
    context.olderThanWindow !== 'process' &&
    (await mayBeForgotten(age, now, deps.window, () => retryWrite(deps, invocation, readWindows)));
  const inbox = { read: async (key: string) => (key === name.key ? nameRow : read(key)) };
  return findTwin({ clock: deps.clock, inbox }, claim, name, isOld);
}
