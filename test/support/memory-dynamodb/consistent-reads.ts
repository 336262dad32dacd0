/** No emulator returns a stale item, so only the request can show that a read could be stale on AWS. */
import type { BatchGetItemInput, GetItemInput, QueryInput, QueryOutput } from '@aws-sdk/client-dynamodb';
import { INBOX } from '../../../lambda/contract.ts';
import { SELF_TEST_SOURCE } from '../../../lambda/core/self-test.ts';
import { TABLES } from '../config.ts';
import { HISTORY_CONFIG } from '../history-table.ts';
import type { Call } from './interception.ts';

const OWN_TABLES: readonly string[] = [TABLES.inbox, TABLES.outbox, TABLES.sequences, HISTORY_CONFIG.table];

/** The keys of the receiver's warm-up and of the permission checks, which ignore the response. */
const UNUSED_KEYS: readonly string[] = ['nobody', `${SELF_TEST_SOURCE}#probe`];

/**
 * Creates an observer of one database, which reports each `GetItem` or `BatchGetItem` of Oncehook's own tables that is
 * not strongly consistent. A listing may read each row that the attention index returned once, because the index lags
 * too. Scans and index queries are eventually consistent by design.
 */
export function watchConsistency(report: (problem: string) => void): (call: Call, output: object) => void {
  /** The reads that listings may still make, by key. */
  const listed = new Map<string | undefined, number>();

  function check({ TableName = '', Key = {}, ConsistentRead }: GetItemInput, mayBeListing: boolean): void {
    if (ConsistentRead === true || !OWN_TABLES.includes(TableName)) return;
    const key = Object.values(Key)[0]?.S ?? '';
    if (UNUSED_KEYS.includes(key)) return;
    const readsLeft = mayBeListing && TableName === TABLES.inbox ? (listed.get(key) ?? 0) : 0;
    if (readsLeft > 0) listed.set(key, readsLeft - 1);
    else report(`the read of ${key} in the table ${TableName} needs ConsistentRead: true`);
  }

  return ({ name, input }, output) => {
    if (name === 'GetItemCommand') check(input as GetItemInput, true);
    if (name === 'BatchGetItemCommand') {
      const { RequestItems = {} } = input as BatchGetItemInput;
      for (const [TableName, { Keys = [], ConsistentRead }] of Object.entries(RequestItems))
        for (const Key of Keys) check({ TableName, Key, ConsistentRead }, false);
    }
    if (name === 'QueryCommand' && (input as QueryInput).IndexName === INBOX.attentionIndex)
      for (const { id } of (output as QueryOutput).Items ?? []) listed.set(id?.S, (listed.get(id?.S) ?? 0) + 1);
  };
}
