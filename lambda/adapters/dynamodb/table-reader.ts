import { type DynamoDBClient, GetItemCommand, QueryCommand } from '@aws-sdk/client-dynamodb';
import { decodeItem, type Item } from '../../core/encoding/attribute-value.ts';
import { encodeRequestItem } from '../../core/encoding/low-level.ts';
import { OncehookError } from '../../core/errors.ts';
import type { QueryInput, QueryOutput } from '../../core/handler/reads.ts';
import type { ReadTarget } from '../../core/inbox/read-guard.ts';
import { nameOf, translateError } from './translate-error.ts';
import { fromWire } from './wire-item.ts';

/** Reads the user's tables. Both methods throw OncehookError, with `INVALID_WORK` for an invalid request. */
export interface TableReader {
  /**
   * A strongly consistent read of the key and the listed attributes, or of the whole item if there is no list.
   *
   * @param caller The user's name for the call, for error messages.
   */
  get(target: Omit<ReadTarget, 'attributes'> & Partial<ReadTarget>, caller?: string): Promise<Item | undefined>;
  /** Encodes the input at once, because the caller may reuse its objects. The returned function sends the request. */
  prepareQuery(input: QueryInput): () => Promise<QueryOutput>;
}

/**
 * Creates the reader. It uses the low-level client and the codec of `work.write`, because the conditions that guard
 * reads need the values in wire form, and the document client would slow every cold start.
 */
export const createTableReader = (client: Pick<DynamoDBClient, 'send'>): TableReader => ({
  async get({ table, key, attributes }, caller = 'work.get') {
    // The key attributes are always read, so that an existing item is never returned empty.
    const projected = [...new Set([...Object.keys(key), ...(attributes ?? [])])];
    const names = Object.fromEntries(projected.map((name, n) => [`#a${n}`, name]));
    try {
      const { Item: item } = await client.send(
        new GetItemCommand({
          TableName: table,
          Key: key,
          ConsistentRead: true,
          ...(attributes && { ProjectionExpression: Object.keys(names).join(', '), ExpressionAttributeNames: names }),
        }),
      );
      return item === undefined ? undefined : fromWire(item);
    } catch (error) {
      throw translate(error, `${caller} on ${table}`);
    }
  },
  prepareQuery({ ExpressionAttributeValues: values, ExclusiveStartKey: start, ...input }) {
    const request = {
      ...input,
      ConsistentRead: input.ConsistentRead ?? input.IndexName === undefined,
      ...(input.ExpressionAttributeNames && { ExpressionAttributeNames: { ...input.ExpressionAttributeNames } }),
      // Each format is detected separately: values may be like `{ S: 'a' }`, but our pages return plain start keys.
      ...(values !== undefined && {
        ExpressionAttributeValues: encodeRequestItem(values, 'work.query: ExpressionAttributeValues'),
      }),
      ...(start !== undefined && { ExclusiveStartKey: encodeRequestItem(start, 'work.query: ExclusiveStartKey') }),
    };
    return async () => {
      try {
        const { Items = [], Count = 0, LastEvaluatedKey: last } = await client.send(new QueryCommand(request));
        return {
          Items: Items.map((item) => decodeItem(fromWire(item))),
          Count,
          LastEvaluatedKey: last === undefined ? undefined : decodeItem(fromWire(last)),
        };
      } catch (error) {
        throw translate(error, `work.query on ${input.TableName}`);
      }
    };
  },
});

const translate = (error: unknown, doing: string): OncehookError =>
  nameOf(error) === 'ValidationException' && error instanceof Error
    ? new OncehookError('INVALID_WORK', `${doing}: ${error.message}`, { retryable: false })
    : translateError(error, doing);
