import type { OrderRule, WebhookEvent } from '../handler/handler.ts';
import { Permanent } from '../handler/handler-errors.ts';
import { isWholeSeconds, timestampToSequence } from './sequence-number.ts';

/** An event's position among the events of one resource. */
export interface EventOrder {
  readonly resource: string;
  /** Decimal text. Only a timestamp can have a fraction. */
  readonly sequence: string;
  /** `park` is the default for a time in whole seconds, which two changes can share. */
  readonly tie: 'drop' | 'apply' | 'park';
  readonly scope?: string | undefined;
}

/**
 * The precision of a DynamoDB number.
 * @see https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/HowItWorks.NamingRulesDataTypes.html
 */
export const MAX_SEQUENCE_DIGITS = 38;

/**
 * Longer strings are rejected without being parsed. The limit leaves room for {@link MAX_SEQUENCE_DIGITS} digits and
 * leading zeros.
 */
export const MAX_SEQUENCE_CHARACTERS = 100;

/**
 * The longest resource ID in UTF-8 bytes. With the source as a prefix, it must fit a partition key's limit of 2,048
 * bytes.
 */
export const MAX_RESOURCE_BYTES = 1024;

/**
 * Reads the order of an event with the rule's functions.
 *
 * @throws Permanent for an invalid resource or sequence, which no retry can change.
 */
export function readOrder<Body>(rule: OrderRule<Body>, event: WebhookEvent<Body>): EventOrder {
  const resource: unknown = rule.resource(event);
  if (typeof resource !== 'string' || resource.trim() === '' || Buffer.byteLength(resource) > MAX_RESOURCE_BYTES) {
    throw new Permanent(`the order's resource must be a string of 1 to ${MAX_RESOURCE_BYTES} bytes`);
  }
  // UTF-8 replaces every lone surrogate with the same character, so two different resources could share a key.
  if (!resource.isWellFormed()) throw new Permanent("the order's resource must be well-formed Unicode");
  const sequence = toDigits(rule.sequence(event));
  return { resource, sequence, tie: rule.tie ?? (isWholeSeconds(sequence) ? 'park' : 'drop'), scope: rule.scope };
}

function toDigits(sequence: unknown): string {
  if (typeof sequence === 'number' && !Number.isSafeInteger(sequence)) {
    throw new Permanent(
      "the order's sequence is not a whole number below 2^53; pass it as a bigint or a string of digits",
    );
  }
  const text = toText(sequence);
  const digits = /^(-?)0*([1-9]\d*|0)$/.exec(text);
  if (digits === null) {
    const instant = timestampToSequence(text);
    if (instant !== undefined) return instant;
    throw new Permanent(
      "the order's sequence must be a whole number or a string of digits, or an RFC 3339 timestamp with an offset",
    );
  }
  const [, sign = '', significant = ''] = digits;
  if (significant.length > MAX_SEQUENCE_DIGITS) {
    throw new Permanent(
      `the order's sequence has ${significant.length} digits; at most ${MAX_SEQUENCE_DIGITS} can be compared`,
    );
  }
  return significant === '0' ? '0' : `${sign}${significant}`;
}

function toText(sequence: unknown): string {
  switch (typeof sequence) {
    case 'bigint':
      // The size is checked first, because converting a bigint with millions of digits to a string takes seconds.
      if (BigInt.asIntN(MAX_SEQUENCE_BITS, sequence) !== sequence) throw new Permanent(TOO_LONG);
      return String(sequence);
    case 'string':
      if (sequence.length > MAX_SEQUENCE_CHARACTERS) throw new Permanent(TOO_LONG);
      return sequence;
    case 'number':
      return String(sequence);
    default:
      return '';
  }
}

/** A quick upper bound that exceeds {@link MAX_SEQUENCE_DIGITS}. The exact digit count is checked afterwards. */
const MAX_SEQUENCE_BITS = 256;

const TOO_LONG = `the order's sequence is too long; at most ${MAX_SEQUENCE_DIGITS} digits can be compared`;
