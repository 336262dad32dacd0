/** Imports the SQLite file of DynamoDB Local, in which release f4b8760 kept the tables of a `--data` folder. */
import { copyFileSync, existsSync, mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import type { AttributeDefinition, GlobalSecondaryIndex } from '@aws-sdk/client-dynamodb';
import { oneLine, UserError } from '../../../../../lambda/core/user-error.ts';
import { DynamoDbError } from './errors.ts';
import { readJson } from './read-json.ts';
import type { Store } from './store.ts';

type Run = Store['run'];

/** The JSON in the `TableInfo` column of the catalog table `dm`. */
interface TableInfo {
  readonly Attributes: readonly AttributeDefinition[];
  readonly GSIList?: readonly GlobalSecondaryIndex[];
  /** The key columns by index name. The table's primary key is listed under the empty string. */
  readonly SQLiteIndex: { readonly '': readonly { DynamoDBAttribute: AttributeDefinition; KeyType: string }[] };
  readonly TimeToLiveAttributeName?: string;
}

const TABLES = `
  SELECT TableName AS name, CAST(TableInfo AS TEXT) AS info, CAST(StreamInfo AS TEXT) ->> 'streamViewType' AS stream
  FROM dm LEFT JOIN (SELECT * FROM sm WHERE StreamStatus = 'ENABLED') USING (TableName)`;

/**
 * Copies every table and item through `run`. Items that already exist are newer, and are kept.
 *
 * @returns a summary for the user
 * @throws UserError if the file cannot be read
 */
export function importDynamoDbLocal(file: string, run: Run): string {
  // Open a copy of the database, because SQLite modifies the file when it recovers from a crash.
  using folder = mkdtempDisposableSync(join(tmpdir(), 'oncehook-import-'));
  try {
    for (const suffix of ['', '-journal']) {
      if (existsSync(file + suffix)) copyFileSync(file + suffix, join(folder.path, `copy${suffix}`));
    }
    using database = new DatabaseSync(join(folder.path, 'copy'));
    const { imported, skipped } = copyTables(database, run);
    const conflicts = skipped === 0 ? '' : ` Skipped ${skipped} that the folder has in a newer version.`;
    return `Imported ${imported} items from ${file}, which is unchanged and no longer used.${conflicts}`;
  } catch (error) {
    throw new UserError(
      `Cannot import ${file}: ${oneLine(error)}. Nothing was changed. To start without its data, move it out of the folder.`,
    );
  }
}

function copyTables(database: DatabaseSync, run: Run): { imported: number; skipped: number } {
  const counts = { imported: 0, skipped: 0 };
  for (const { name, info, stream } of database.prepare(TABLES).all()) {
    const TableName = String(name);
    const table: TableInfo = JSON.parse(String(info));
    const KeySchema = table.SQLiteIndex[''].map(({ DynamoDBAttribute: { AttributeName }, KeyType }) => ({
      AttributeName,
      KeyType,
    }));
    runUnlessExists(run, 'CreateTable', {
      TableName,
      KeySchema,
      BillingMode: 'PAY_PER_REQUEST',
      AttributeDefinitions: table.Attributes,
      GlobalSecondaryIndexes: table.GSIList?.filter(({ Projection }) => Projection?.ProjectionType !== 'INCLUDE'),
      ...(stream !== null && { StreamSpecification: { StreamEnabled: true, StreamViewType: stream } }),
    });
    const { TimeToLiveAttributeName: AttributeName } = table;
    if (AttributeName !== undefined) {
      run('UpdateTimeToLive', { TableName, TimeToLiveSpecification: { Enabled: true, AttributeName } });
    }
    const items = database.prepare(`SELECT CAST(ObjectJSON AS TEXT) AS item FROM "${TableName.replaceAll('"', '""')}"`);
    for (const { item } of items.all()) {
      const isNew = runUnlessExists(run, 'PutItem', {
        TableName,
        Item: readJson(String(item)),
        ConditionExpression: 'attribute_not_exists(#key)',
        ExpressionAttributeNames: { '#key': KeySchema[0]?.AttributeName },
      });
      counts[isNew ? 'imported' : 'skipped'] += 1;
    }
  }
  return counts;
}

const EXISTS = ['ResourceInUseException', 'ConditionalCheckFailedException'];

function runUnlessExists(run: Run, action: string, input: object): boolean {
  try {
    run(action, input);
    return true;
  } catch (error) {
    if (error instanceof DynamoDbError && EXISTS.includes(error.name)) return false;
    throw error;
  }
}
