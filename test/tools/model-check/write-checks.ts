import { isDeepStrictEqual } from 'node:util';
import type { Item } from '../../../packages/local/services/dynamodb/embedded/attribute-value.ts';

/** Clock skew may cause a lease to be taken over this much too early. */
const CLOCK_DIFFERENCE_MS = 10_000;

/** Checks a write to a lock row: only the holder may end a live lock, and each new holder must have a higher epoch. */
export function lockViolations(
  nowMs: number,
  writer: string,
  old: Item | undefined,
  now: Item | undefined,
): readonly string[] {
  if (old?.['epoch'] === undefined) return [];
  const [before, after] = [old['lockToken']?.S, now?.['lockToken']?.S];
  const isLive = Number(old['leaseUntilMs']?.N) > nowMs + CLOCK_DIFFERENCE_MS;
  if (isLive && before?.startsWith(`${writer}/`) === false) return [`exclusion: ${writer} ended the lock of ${before}`];
  const isHigher = Number(now?.['epoch']?.N) > Number(old['epoch'].N);
  return after === undefined || after === before || isHigher
    ? []
    : [`epoch: ${writer} took the lock with an old epoch`];
}

/** Whether the write only marks the row as shared by two events, which needs no claim. */
const isMark = (old: Item, now: Item): boolean =>
  now['v']?.N === '2' && isDeepStrictEqual({ ...old, v: 0, expiresAt: 0 }, { ...now, v: 0, expiresAt: 0 });

/** Checks a write to an inbox row: only the claim's holder may change it, and only while it is claimed. */
export function claimViolations(
  nowMs: number,
  writer: string,
  old: Item | undefined,
  now: Item | undefined,
): readonly string[] {
  if (old === undefined || now === undefined) return [];
  if (writer.startsWith('operator park')) {
    const isInForce = now['operatorPark']?.M?.['claimToken']?.S === now['claimToken']?.S;
    return isInForce ? [] : [`void park: ${writer} parked a row that an earlier message would lift`];
  }
  if (writer.startsWith('operator discard') && old['status']?.S === 'claimed' && Number(old['leaseUntilMs']?.N) > nowMs)
    return [`I3: ${writer} ended a live claim`];
  if (writer.startsWith('operator')) return [];
  const id = old['id']?.S ?? '';
  const [before = '', after = ''] = [old['claimToken']?.S, now['claimToken']?.S];
  if (id.startsWith('also:')) return [];
  if (isMark(old, now))
    return old['expiresAt'] === undefined && now['expiresAt'] !== undefined ? [`I2: ${writer} let ${id} expire`] : [];
  const wasClaimed = old['status']?.S === 'claimed';
  if (before !== after) {
    const isHeld = wasClaimed && Number(old['leaseUntilMs']?.N) > nowMs + CLOCK_DIFFERENCE_MS;
    return isHeld ? [`I3: ${writer} took ${id} from ${before}, which still held it`] : [];
  }
  if (!wasClaimed) return [`I3: ${writer} changed ${id} after it had ended`];
  return before.startsWith(`${writer}/`) ? [] : [`I3: ${writer} changed ${id}, which ${before} holds`];
}
