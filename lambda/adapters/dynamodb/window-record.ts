/**
 * The window record: one inbox item that says when each dedup window was first and last in force.
 *
 * A row keeps the expiry that it was written with. After the window is raised, an event can therefore be within the
 * current window and still have lost its row:
 *
 *   day 0          day 2           day 14         day 20
 *   applied, with  the window is   the row        resent: 20 days old, and
 *   14 days        raised to 35    expires        no row shows that it was applied
 *
 * The row remains the only authority on an event. The record decides only whether a missing row proves that the event
 * is new; see `mayBeForgotten`. A period that is too long parks an event needlessly, but one that is too short can apply
 * it twice, so every estimate widens the period. Without the item, only the current window counts.
 *
 * Under a window of 14 days, each run of the sweep sets `from14` if it is absent, `until14` and `sweptAtMs`. A window that
 * returns keeps its first `from`, so its period includes the time in between. `forever` loses no row, and has no period.
 * Each function also sets `until14` before it claims an event, so that no window is missed, however briefly it is deployed.
 *
 * Races, and what stops them:
 * - Rows were written while no sweep kept the record, for example while it was failing. The update requires a
 *   `sweptAtMs` within the last hour. If that fails, the sweep samples the inbox, where `expiresAt` minus `processedAt`
 *   is a row's window.
 * - A deployment updates the sweep before or after the functions that write rows. Readers widen each period by
 *   `AGE_MARGIN` at both ends.
 * - Two sweeps overlap, or a request is resent. No write removes an attribute or changes a `from`, and the same margin
 *   covers an `until` that moves back by one run.
 * - The record changes after an attempt has read it. A row that is written then lasts at least a day.
 *
 * The sample's result and `sweptAtMs` are one write, so after a crash or a failed scan the next run samples again.
 *
 * Two gaps remain: a window from before the record existed that no sample saw, and a twin that occurred after the raise,
 * whose own time is outside the period.
 */
import { type DynamoDBClient, ScanCommand, UpdateItemCommand } from '@aws-sdk/client-dynamodb';
import { SAMPLED_ATTRIBUTES, WINDOWS_KEY } from '../../contract.ts';
import { encodeItem } from '../../core/encoding/attribute-value.ts';
import { AGE_MARGIN, type PastWindow } from '../../core/inbox/dedup-window.ts';
import { OUTBOX_SOURCE } from '../../core/inbox/inbox-key.ts';
import type { Clock } from '../../core/ports.ts';
import { SELF_TEST_SOURCE } from '../../core/self-test.ts';
import { days, type EpochMs, epochMs } from '../../core/time.ts';
import { RULE_KEYS_KEY } from './key-record.ts';
import { isConditionFailed, translateError } from './translate-error.ts';
import type { WireItem } from './wire-item.ts';

export const WINDOWS_ITEM_KEY: WireItem = { id: { S: WINDOWS_KEY } };

/** About as many finished rows as one page of a scan holds. */
const SAMPLE_ROWS = 1000;

/** The start of a period whose first rows may be gone. */
const UNKNOWN_START = 0;

/** Ignores other attributes, which a later release may add. */
export const decodeWindows = (item: WireItem = {}): readonly PastWindow[] =>
  Object.entries(item).flatMap(([name, { N: until }]) => {
    const [, n] = /^until(\d+)$/.exec(name) ?? [];
    if (n === undefined) return [];
    const from = epochMs(Number(item[`from${n}`]?.N ?? UNKNOWN_START));
    return { window: days(Number(n)), from, until: epochMs(Number(until)) };
  });

/** The only scan of the inbox that the sweep's role allows. It cannot return a handler's result. */
export const buildSample = (TableName: string, Limit: number): ScanCommand =>
  new ScanCommand({
    TableName,
    Limit,
    Select: 'SPECIFIC_ATTRIBUTES',
    ProjectionExpression: SAMPLED_ATTRIBUTES.join(', '),
  });

/** Records that a window is in force now. @throws OncehookError if DynamoDB fails. */
export async function recordWindow(
  client: Pick<DynamoDBClient, 'send'>,
  table: string,
  windowDays: number | 'forever',
  now: EpochMs,
): Promise<void> {
  const current = windowDays === 'forever' ? [] : [windowDays];
  const write = (kind: WriteKind, windows: readonly number[], fromMs: number) =>
    client.send(buildRecord(table, kind, windows, fromMs, now));
  try {
    await write('routine', current, now).catch(async (error: unknown) => {
      if (!isConditionFailed(error)) throw error;
      const { Items = [] } = await client.send(buildSample(table, SAMPLE_ROWS)).catch(async (failure: unknown) => {
        // A scan that keeps failing must not keep the current window out of the record.
        if (current.length > 0) await write('unsampled', current, UNKNOWN_START);
        throw failure;
      });
      const { windows, fromMs } = inferWindows(Items, now);
      await write('sampled', [...current, ...windows], fromMs);
    });
  } catch (error) {
    throw translateError(error, 'record the dedup window');
  }
}

/** Readers add `AGE_MARGIN` to a period, so one write covers the claims of this long. */
const RECORD_EVERY = AGE_MARGIN / 2;

/**
 * Returns the function that a claim awaits, so that no row is written under an unrecorded window. It rarely sends a request.
 * It leaves `from` to the sweep, which alone can tell whether there are older rows. Until then, the start counts as unknown.
 *
 * The function throws OncehookError if DynamoDB fails.
 */
export function createWindowRecorder(
  client: Pick<DynamoDBClient, 'send'>,
  { inboxTable, dedupWindowDays }: { readonly inboxTable: string; readonly dedupWindowDays: number | 'forever' },
  clock: Pick<Clock, 'now'>,
): () => Promise<void> {
  let last: { readonly at: EpochMs; readonly written: Promise<unknown> } | undefined;
  function write(at: EpochMs): Promise<unknown> {
    const update = {
      UpdateExpression: `SET until${dedupWindowDays} = :now`,
      ExpressionAttributeValues: encodeItem({ ':now': at }),
    };
    return client
      .send(new UpdateItemCommand({ TableName: inboxTable, Key: WINDOWS_ITEM_KEY, ...update }))
      .catch((error: unknown) => {
        last = undefined;
        throw translateError(error, 'record the dedup window');
      });
  }
  return async () => {
    if (dedupWindowDays === 'forever') return;
    const at = clock.now();
    if (last === undefined || at - last.at >= RECORD_EVERY) last = { at, written: write(at) };
    await last.written;
  };
}

type WriteKind = 'routine' | 'sampled' | 'unsampled';

function buildRecord(
  TableName: string,
  kind: WriteKind,
  windows: readonly number[],
  fromMs: number,
  now: EpochMs,
): UpdateItemCommand {
  const sets = [...new Set(windows)].map((n) => `from${n} = if_not_exists(from${n}, :from), until${n} = :now`);
  if (kind !== 'unsampled') sets.push('sweptAtMs = :now');
  return new UpdateItemCommand({
    TableName,
    Key: WINDOWS_ITEM_KEY,
    UpdateExpression: `SET ${sets.join(', ')}`,
    ...(kind === 'routine' && { ConditionExpression: 'sweptAtMs > :stale' }),
    ExpressionAttributeValues: encodeItem({
      ':now': now,
      ...(windows.length > 0 && { ':from': fromMs }),
      ...(kind === 'routine' && { ':stale': now - AGE_MARGIN }),
    }),
  });
}

/** The rows of `doctor --deep` last one day under any window. */
const isSynthetic = (key = ''): boolean => key.replace(`${OUTBOX_SOURCE}#`, '').startsWith(SELF_TEST_SOURCE);

/**
 * A sample cannot show when a window ended, so all its windows share one period, in which the shortest forgets first.
 * The start is known only in a new inbox, whose items are all recent. One without `processedAt`, such as a parked row,
 * may have outlasted every finished row.
 */
function inferWindows(items: readonly WireItem[], now: EpochMs): { windows: readonly number[]; fromMs: number } {
  const rows = items.flatMap(({ id, processedAt, expiresAt }) => {
    if (id?.S === RULE_KEYS_KEY || isSynthetic(id?.S)) return [];
    const at = Date.parse(processedAt?.S ?? '');
    if (Number.isNaN(at)) return { at: UNKNOWN_START, windowDays: 0 };
    return { at, windowDays: Math.round((Number(expiresAt?.N) * 1000 - at) / days(1)) };
  });
  const found = rows.map(({ windowDays }) => windowDays).filter((n) => n >= 1);
  const first = Math.min(now, ...rows.map(({ at }) => at));
  return {
    windows: found.length > 0 ? [Math.min(...found)] : [],
    fromMs: first > now - AGE_MARGIN ? first : UNKNOWN_START,
  };
}
