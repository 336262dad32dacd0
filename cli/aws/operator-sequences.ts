import type { UpdateItemCommandInput } from '@aws-sdk/client-dynamodb';
import { buildResetSequence, decodeSequence, repairSwitchKey } from '../../lambda/adapters/dynamodb/sequence-item.ts';
import { encodeItem } from '../../lambda/core/encoding/attribute-value.ts';
import type { SequenceReset, SequenceRow } from '../../lambda/core/inbox/sequence.ts';
import type { SourceName } from '../../lambda/core/inbox/tenant-keys.ts';
import { type EpochMs, epochMs } from '../../lambda/core/time.ts';
import { createOperatorTable, type DynamoTable } from './operator-table.ts';

export type OperatorSequences = ReturnType<typeof createOperatorSequences>;

/**
 * The item that lists the pseudo-source of every repair that has been run. Source names cannot contain a colon, so no
 * sequence has this key.
 */
const REPAIRS_KEY = { resource: { S: 'repairs:#sources' } };

/** Who stopped a repair, and when (ISO 8601). */
export interface RepairStop {
  readonly by: string;
  readonly at: string;
}

/** The sequences table. Every method throws a UserError on failure. */
export function createOperatorSequences(table: DynamoTable) {
  const { get, update: tryUpdate } = createOperatorTable(table);
  async function read(key: string): Promise<SequenceRow | undefined> {
    const item = await get({ resource: { S: key } }, true);
    return item && decodeSequence(item);
  }
  async function update(input: Omit<UpdateItemCommandInput, 'TableName'>): Promise<void> {
    await tryUpdate({ TableName: table.table, ...input });
  }
  const repairSources = async (): Promise<readonly string[]> =>
    (await get(REPAIRS_KEY, true))?.['sources']?.SS?.toSorted() ?? [];
  async function readRepairTime(attribute: string): Promise<EpochMs | undefined> {
    const at = (await get(REPAIRS_KEY, true))?.[attribute]?.N;
    return at === undefined ? undefined : epochMs(Number(at));
  }
  return {
    read,
    repairSources,
    /** Also records when each new one was first run. A source that is already known without a time gets none. */
    async addRepairSources(sources: readonly string[], now: EpochMs): Promise<void> {
      const known = await repairSources();
      const added = sources.filter((source) => !known.includes(source));
      if (added.length === 0) return;
      await update({
        Key: REPAIRS_KEY,
        UpdateExpression: `SET ${added.map((_, n) => `#s${n} = if_not_exists(#s${n}, :now)`).join(', ')} ADD sources :sources`,
        ExpressionAttributeNames: Object.fromEntries(added.map((source, n) => [`#s${n}`, source])),
        ExpressionAttributeValues: { ':sources': { SS: added }, ':now': { N: String(now) } },
      });
    },
    repairFirstRunAt: readRepairTime,
    /** Records that a repair is queued for an event of this time, unless it has been for an older one. */
    noteRepaired: (source: SourceName, receivedAt: EpochMs): Promise<void> =>
      update({
        Key: REPAIRS_KEY,
        UpdateExpression: 'SET #oldest = :at',
        // Without the time of a first run, the events of that run are unknown.
        ConditionExpression: 'attribute_exists(#source) AND (attribute_not_exists(#oldest) OR #oldest > :at)',
        ExpressionAttributeNames: { '#source': source, '#oldest': `${source}#oldest` },
        ExpressionAttributeValues: { ':at': { N: String(receivedAt) } },
      }),
    /** The receipt of the oldest event for which the repair was queued, if that is known. */
    oldestRepairedAt: (source: SourceName) => readRepairTime(`${source}#oldest`),
    async readRepairStop(name: string): Promise<RepairStop | undefined> {
      const stop = (await get(repairSwitchKey(name), true))?.['stopped']?.M;
      return stop && { by: stop['by']?.S ?? '', at: stop['at']?.S ?? '' };
    },
    /** A repeated stop keeps the first one's name and time. */
    stopRepair: (name: string, stop: RepairStop): Promise<void> =>
      update({
        Key: repairSwitchKey(name),
        UpdateExpression: 'SET stopped = if_not_exists(stopped, :stop)',
        ExpressionAttributeValues: encodeItem({ ':stop': { ...stop } }),
      }),
    resumeRepair: (name: string): Promise<void> =>
      update({ Key: repairSwitchKey(name), UpdateExpression: 'REMOVE stopped' }),
    /** Returns false if the row has changed since it was `seen`. */
    reset: async (key: string, seen: SequenceRow | undefined, reset: SequenceReset): Promise<boolean> =>
      (await tryUpdate(buildResetSequence(table.table, key, seen, reset))) ||
      // The SDK may have resent a request that had already reset the sequence.
      (await read(key))?.resets?.at(-1)?.at === reset.at,
  };
}
