import type { CreateTableCommandInput } from '@aws-sdk/client-dynamodb';
import { HISTORY } from '../../lambda/contract.ts';
import type { HistoryConfig } from '../../lambda/environment.ts';

export const HISTORY_CONFIG: HistoryConfig = {
  table: 'history',
  bucket: 'history',
  queueUrl: 'https://sqs.example/history',
  days: 30,
};

export const INDEXES: readonly string[] = [HISTORY.timeIndex, HISTORY.bodyIndex, ...HISTORY.tagIndexes];

/** The history table as the construct defines it. */
export const HISTORY_TABLE: CreateTableCommandInput = {
  TableName: HISTORY_CONFIG.table,
  BillingMode: 'PAY_PER_REQUEST',
  KeySchema: [{ AttributeName: HISTORY.partitionKey, KeyType: 'HASH' }],
  AttributeDefinitions: [HISTORY.partitionKey, HISTORY.indexSortKey, ...INDEXES].map((AttributeName) => ({
    AttributeName,
    AttributeType: 'S',
  })),
  GlobalSecondaryIndexes: INDEXES.map((name) => ({
    IndexName: name,
    KeySchema: [
      { AttributeName: name, KeyType: 'HASH' },
      { AttributeName: HISTORY.indexSortKey, KeyType: 'RANGE' },
    ],
    Projection: { ProjectionType: 'KEYS_ONLY' },
  })),
};
