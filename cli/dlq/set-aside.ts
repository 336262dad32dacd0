/**
 * Connects a dead letter with its history record, if that was set aside; see `extensions/history/set-aside.ts`.
 *
 * The dead letter still has the first ID, whose row and record now belong to another event.
 */
import { HISTORY } from '../../lambda/contract.ts';
import { secondIdOf, withoutDigest } from '../../lambda/core/inbox/shared-id.ts';
import type { HistoryRecord } from '../../lambda/extensions/history/records/history-record.ts';
import { partitionsOf, positionAt } from '../../lambda/extensions/history/records/timeline.ts';
import { isParkedWithoutHandler } from '../../lambda/extensions/history/set-aside.ts';
import type { DeadLetter } from '../../lambda/keep/dead-letter.ts';
import type { EventServices } from '../records/event-services.ts';

/** How many parked records of each shard to check. A record is older than its dead letter only after a resend. */
const NEARBY = 1000;

/**
 * Returns the dead letter under the key of its record.
 *
 * @param known Records to check first, which need not be parked any more.
 */
export async function underRecordKey<Letter extends DeadLetter>(
  { history }: Pick<EventServices, 'history'>,
  deadLetter: Letter,
  known: readonly HistoryRecord[] = [],
): Promise<Letter> {
  if (history === undefined || deadLetter.kind !== 'event' || deadLetter.reason !== 'no-handler') return deadLetter;
  const { identity, envelope } = deadLetter;
  const isOwn = ({ key, isAside, fingerprint: digest = '', types }: HistoryRecord): boolean =>
    isAside === true && key === secondIdOf(identity, { digest }) && types[0] === envelope.types[0];
  const own = known.find(isOwn);
  if (own !== undefined) return { ...deadLetter, identity: own.key };

  const first = await history.read(identity);
  if (first === undefined || isParkedWithoutHandler(first)) return deadLetter;
  const query = { index: HISTORY.timeIndex, to: positionAt(envelope.receivedAt + 1), newestFirst: true, limit: NEARBY };
  const entries = await Promise.all(partitionsOf('parked').map((partition) => history.query({ ...query, partition })));
  for (const { key } of entries.flat().filter((entry) => withoutDigest(entry.key) === identity)) {
    const record = await history.read(key);
    if (record !== undefined && isOwn(record)) return { ...deadLetter, identity: key };
  }
  return deadLetter;
}
