/**
 * One write of a transaction, in the format of the AWS document client or of the low-level client. Set exactly one of
 * the four operations.
 *
 * @see https://docs.aws.amazon.com/amazondynamodb/latest/APIReference/API_TransactWriteItem.html
 */
export interface TransactWriteItem {
  /** Creates or replaces an item. */
  readonly Put?: (WriteFields & { readonly Item: Attributes | undefined }) | undefined;
  /** Updates an item, creating it if necessary. */
  readonly Update?: (KeyedFields & { readonly UpdateExpression: string | undefined }) | undefined;
  readonly Delete?: KeyedFields | undefined;
  /** Makes the commit conditional on an item without writing it. */
  readonly ConditionCheck?: (KeyedFields & { readonly ConditionExpression: string | undefined }) | undefined;
}

/**
 * An update from a library, such as Dynamoose, whose type makes `UpdateExpression` optional. An index signature stands
 * for `Update`, so that this type remains assignable to {@link TransactWriteItem}.
 */
export interface LowLevelUpdate {
  readonly [update: `Update${string}`]: WriteFields & {
    readonly Key: Readonly<Record<string, object>> | undefined;
    readonly UpdateExpression?: string | undefined;
  };
  readonly Put?: undefined;
  readonly Delete?: undefined;
  readonly ConditionCheck?: undefined;
}

/** Attribute values: strings, numbers, bigints, booleans, null, bytes, arrays, plain objects or sets. */
type Attributes = Readonly<Record<string, unknown>>;

interface WriteFields {
  /** The table's name or ARN. */
  readonly TableName: string | undefined;
  readonly ConditionExpression?: string | undefined;
  /** Placeholders for attribute names, such as `{ '#status': 'status' }`. */
  readonly ExpressionAttributeNames?: Readonly<Record<string, string>> | undefined;
  /** Placeholders for values, such as `{ ':one': 1 }`. */
  readonly ExpressionAttributeValues?: Attributes | undefined;
  /** Ignored: Oncehook always uses `ALL_OLD`. */
  readonly ReturnValuesOnConditionCheckFailure?: 'ALL_OLD' | 'NONE' | undefined;
}

interface KeyedFields extends WriteFields {
  readonly Key: Attributes | undefined;
}
