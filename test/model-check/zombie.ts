import type { Item } from '../../packages/local/dynamodb/embedded/attribute-value.ts';

/** A lease may be taken from its holder so much too early, where clocks differ. */
const CLOCK_DIFFERENCE_MS = 10_000;

/** What is wrong with a change of a lock row: only its holder may end a live lock, and each holder has a higher epoch. */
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

/** What is wrong with a change of an inbox row: only who holds the claim may change it, and only while it is one. */
export function zombieIn(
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
  if (writer.startsWith('operator')) return [];
  const id = old['id']?.S ?? '';
  const [before = '', after = ''] = [old['claimToken']?.S, now['claimToken']?.S];
  if (id.startsWith('also:')) return [];
  const wasClaimed = old['status']?.S === 'claimed';
  if (before !== after) {
    const isHeld = wasClaimed && Number(old['leaseUntilMs']?.N) > nowMs + CLOCK_DIFFERENCE_MS;
    return isHeld ? [`I3: ${writer} took ${id} from ${before}, which still held it`] : [];
  }
  if (!wasClaimed) return [`I3: ${writer} changed ${id} after it had ended`];
  return before.startsWith(`${writer}/`) ? [] : [`I3: ${writer} changed ${id}, which ${before} holds`];
}
