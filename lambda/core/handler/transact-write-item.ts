/**
 * One entry of a transaction, in the shape that the AWS SDK's document client takes: exactly one of the four. A type of our
 * own, so that whoever imports `oncehook` needs no SDK.
 *
 * @see https://docs.aws.amazon.com/amazondynamodb/latest/APIReference/API_TransactWriteItem.html
 */
export interface TransactWriteItem {
  /** Writes a whole item. */
  readonly Put?: (WriteFields & { readonly Item: Attributes | undefined }) | undefined;
  /** Changes attributes of an item, or makes it. */
  readonly Update?: (KeyedFields & { readonly UpdateExpression: string | undefined }) | undefined;
  readonly Delete?: KeyedFields | undefined;
  /** Writes nothing: the commit happens only if the condition holds. */
  readonly ConditionCheck?: (KeyedFields & { readonly ConditionExpression: string | undefined }) | undefined;
}

/** Attributes by name, in JavaScript's own types: text, number, bigint, boolean, null, bytes, a list, an object or a Set. */
type Attributes = Readonly<Record<string, unknown>>;

interface WriteFields {
  /** A name or an ARN. */
  readonly TableName: string | undefined;
  readonly ConditionExpression?: string | undefined;
  /** What stands for names in the expressions: `{ '#status': 'status' }`. */
  readonly ExpressionAttributeNames?: Readonly<Record<string, string>> | undefined;
  /** What stands for values in the expressions: `{ ':one': 1 }`. */
  readonly ExpressionAttributeValues?: Attributes | undefined;
  /** Without effect: the old item of a condition that failed is always read. */
  readonly ReturnValuesOnConditionCheckFailure?: 'ALL_OLD' | 'NONE' | undefined;
}

interface KeyedFields extends WriteFields {
  readonly Key: Attributes | undefined;
}
