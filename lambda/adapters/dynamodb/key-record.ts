/**
 * The key record: one inbox item that lists every key of `on` that each source was ever deployed with, as `<source>#<key>`.
 *
 * Each instance reads it once, and adds the keys of its own release that are missing. Nothing removes a key, so no race
 * loses one. The result stays valid, because earlier deployments recorded their keys before this one started.
 *
 * No claim waits for the record. A release whose receiver never started has recorded nothing.
 */
import { type DynamoDBClient, GetItemCommand, UpdateItemCommand } from '@aws-sdk/client-dynamodb';
import { summarise } from '../../core/failure.ts';
import type { Telemetry } from '../../core/ports.ts';
import { milliseconds } from '../../core/time.ts';
import { withTimeout } from '../with-timeout.ts';
import type { WireItem } from './wire-item.ts';

/** Commands leave out keys with this prefix, which rate limits also use. */
export const RULE_KEYS_KEY = 'rate:#keys';

export const RULE_KEYS_ITEM_KEY: WireItem = { id: { S: RULE_KEYS_KEY } };

/** A delivery waits for the record only if the warm-up has failed. This is a third of the shortest provider deadline. */
const TIMEOUT = milliseconds(1000);

export const decodeRuleKeys = (item: WireItem = {}): readonly string[] => item['ruleKeys']?.SS ?? [];

/** Returns the recorded keys. It never rejects, and returns none while DynamoDB fails. */
export type LoadRuleKeys = () => Promise<readonly string[]>;

/** @param own The keys of this release, in the record's form. */
export function createKeyRecord(
  client: Pick<DynamoDBClient, 'send'>,
  TableName: string,
  own: readonly string[],
  telemetry: Pick<Telemetry, 'warn'>,
): LoadRuleKeys {
  const item = { TableName, Key: RULE_KEYS_ITEM_KEY };
  let known: readonly string[] = [];
  let loading: Promise<void> | undefined;
  async function readAndAdd(): Promise<void> {
    const { Item } = await client.send(new GetItemCommand({ ...item, ConsistentRead: true }));
    known = decodeRuleKeys(Item);
    const SS = own.filter((key) => !known.includes(key));
    const add = { UpdateExpression: 'ADD ruleKeys :own', ExpressionAttributeValues: { ':own': { SS } } };
    if (SS.length > 0) await client.send(new UpdateItemCommand({ ...item, ...add }));
  }
  return async () => {
    loading ??= withTimeout(readAndAdd(), TIMEOUT).catch((error: unknown) => {
      loading = undefined;
      const { name: reason } = summarise(error);
      telemetry.warn('the keys of earlier deployments are unavailable, so an event of a removed key may be ignored', {
        reason,
      });
    });
    await loading;
    return known;
  };
}
