/** The value of a DynamoDB attribute. Integers beyond 2^53 are `bigint`. */
// biome-ignore lint/suspicious/noExplicitAny: items have no schema; the AWS document client types them the same way
type ReadValue = any;

/** The input of `work.get`. */
export interface GetInput<Attribute extends string = string> {
  /** The table's name or ARN. */
  readonly TableName: string | undefined;
  /** The item's primary key, as plain values or in the low-level format. The result always has plain values. */
  readonly Key: Readonly<Record<string, unknown>>;
  /**
   * The top-level attributes to return and guard, at most 50 per item. An empty list guards only the item's existence.
   * Oncehook cannot guard a whole item, because DynamoDB has no condition for "no attribute was added".
   */
  readonly attributes: readonly Attribute[];
}

/** The listed attributes of an item, or `undefined` if the item does not exist. */
export type GetOutput<Attribute extends string = string> = { [Name in Attribute]?: ReadValue } | undefined;

/**
 * The input of `work.query`, in the format of the AWS document client or of the low-level client. The results always have
 * plain values.
 *
 * @see https://docs.aws.amazon.com/amazondynamodb/latest/APIReference/API_Query.html
 */
export interface QueryInput {
  readonly TableName: string | undefined;
  readonly IndexName?: string | undefined;
  readonly KeyConditionExpression?: string | undefined;
  readonly FilterExpression?: string | undefined;
  readonly ProjectionExpression?: string | undefined;
  readonly ExpressionAttributeNames?: Readonly<Record<string, string>> | undefined;
  readonly ExpressionAttributeValues?: Readonly<Record<string, unknown>> | undefined;
  readonly ExclusiveStartKey?: Readonly<Record<string, unknown>> | undefined;
  /** @default true for a table, false for an index */
  readonly ConsistentRead?: boolean | undefined;
  readonly ScanIndexForward?: boolean | undefined;
  readonly Limit?: number | undefined;
  readonly Select?: 'ALL_ATTRIBUTES' | 'ALL_PROJECTED_ATTRIBUTES' | 'COUNT' | 'SPECIFIC_ATTRIBUTES' | undefined;
}

/** One page of query results. */
export interface QueryOutput {
  readonly Items: Record<string, ReadValue>[];
  readonly Count: number;
  /** Present if there may be another page. Pass it as `ExclusiveStartKey`. */
  readonly LastEvaluatedKey: Record<string, unknown> | undefined;
}
