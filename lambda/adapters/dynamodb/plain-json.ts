/**
 * Reads DynamoDB's usual responses with `JSON.parse` alone. The SDK parses an error with a reviver and then walks it
 * twice, which is a large part of a duplicate's CPU time.
 *
 * A response is read here only if its JSON is exactly what the SDK would return. The SDK reads every other response, and
 * always builds, signs and retries the request. `test/unit/adapters/dynamodb-client.test.ts` compares the two readers.
 */
import { ConditionalCheckFailedException, type DynamoDBClient } from '@aws-sdk/client-dynamodb';
import type { WireItem } from './wire-item.ts';

/** The operations that every event uses, each with the member of its result that holds an item. */
const ITEM_MEMBERS = new Map([
  ['GetItem', 'Item'],
  ['PutItem', 'Attributes'],
  ['UpdateItem', 'Attributes'],
  ['TransactWriteItems', undefined],
]);

const CONDITION_FAILED = /^(com\.amazonaws\.dynamodb\.v20120810#)?ConditionalCheckFailedException$/;

type Json = Readonly<Record<string, unknown>>;

interface RawResponse {
  readonly statusCode: number;
  readonly body: unknown;
}

type FailedCondition = { readonly __type: string; readonly message: string; readonly Item?: WireItem };

/** Changes how the client reads responses. It does nothing if the SDK lacks a method that it needs. */
export function readPlainJson({ protocol, streamCollector }: DynamoDBClient['config']): void {
  const { deserializeResponse, deserializeMetadata } = Object(protocol);
  if (protocol === undefined || deserializeResponse === undefined || deserializeMetadata === undefined) return;

  protocol.deserializeResponse = async (
    operation: { readonly name: string },
    context: unknown,
    response: RawResponse,
  ) => {
    if (!ITEM_MEMBERS.has(operation.name)) return deserializeResponse.call(protocol, operation, context, response);
    const bytes = await streamCollector(response.body);
    const body = parseObject(bytes);
    const $metadata = deserializeMetadata.call(protocol, response);
    if (response.statusCode === 200 && isResult(body, ITEM_MEMBERS.get(operation.name))) return { ...body, $metadata };
    if (response.statusCode === 400 && isFailedCondition(body)) throw toException(body, $metadata);
    return deserializeResponse.call(protocol, operation, context, { ...response, body: bytes });
  };
}

/** Builds the SDK's exception without a stack trace, which is most of its cost. Callers treat it as a normal result. */
function toException({ __type, message, Item }: FailedCondition, $metadata: object): Error {
  const { stackTraceLimit } = Error;
  Reflect.set(Error, 'stackTraceLimit', 0);
  try {
    // The message is assigned afterward, as in the SDK, so that it is enumerable.
    const exception = new ConditionalCheckFailedException({ $metadata, Item } as ConditionalCheckFailedException);
    return Object.assign(exception, { message, __type });
  } finally {
    Reflect.set(Error, 'stackTraceLimit', stackTraceLimit);
  }
}

function parseObject(bytes: Uint8Array): Json | undefined {
  try {
    const value: unknown = JSON.parse(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString());
    return isObject(value) ? value : undefined;
  } catch {
    return undefined;
  }
}

const isResult = (body: Json | undefined, itemMember: string | undefined): boolean =>
  body !== undefined && Object.keys(body).every((name) => name === itemMember && isPlainItem(body[name]));

function isFailedCondition(body: Json = {}): body is FailedCondition {
  const { __type, message, Item, ...others } = body;
  return (
    isText(__type) &&
    CONDITION_FAILED.test(__type) &&
    isText(message) &&
    message !== '' &&
    (Item === undefined || isPlainItem(Item)) &&
    Object.keys(others).length === 0
  );
}

/** The SDK drops the value of an attribute named `__proto__`. */
const isPlainItem = (item: unknown): boolean =>
  isObject(item) && !Object.hasOwn(item, '__proto__') && Object.values(item).every(isPlainValue);

/** Whether an attribute value needs no decoding. A binary value does, and a type that DynamoDB adds later might. */
function isPlainValue(value: unknown): boolean {
  if (!isObject(value)) return false;
  return Object.keys(value).every((type) => {
    const content = value[type];
    if (type === 'S' || type === 'N') return isText(content);
    if (type === 'BOOL' || type === 'NULL') return typeof content === 'boolean';
    if (type === 'SS' || type === 'NS') return Array.isArray(content) && content.every(isText);
    if (type === 'L') return Array.isArray(content) && content.every(isPlainValue);
    return type === 'M' && isPlainItem(content);
  });
}

const isObject = (value: unknown): value is Json =>
  typeof value === 'object' && value !== null && !Array.isArray(value);
const isText = (value: unknown): value is string => typeof value === 'string';
