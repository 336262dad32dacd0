import type { AttributeValue } from '@aws-sdk/client-dynamodb';
import type { Item } from '../../core/encoding/attribute-value.ts';

/** An item in the SDK's type, which allows attribute types that DynamoDB may add later. */
export type WireItem = Record<string, AttributeValue>;

/** Casts an SDK item to Oncehook's type. An unknown attribute type is detected when the item is decoded. */
export const fromWire = (item: WireItem): Item => item as Item;
