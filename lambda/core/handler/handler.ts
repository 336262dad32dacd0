import type { StandardSchema } from './standard-schema.ts';
import type { TransactWriteItem } from './transact-write-item.ts';

export type { TransactWriteItem };

/** What an outbox message may carry. `bigint` keeps every digit of an integer beyond 2^53. */
export type JsonValue =
  | string
  | number
  | bigint
  | boolean
  | null
  | readonly JsonValue[]
  | { readonly [key: string]: JsonValue };

/** What a handler may return: stored on the inbox row, at most 4 KB. */
export type HandlerResult = { readonly [key: string]: unknown };

/** One event as its handler sees it. */
export interface WebhookEvent<Body = unknown> {
  /** The name of the source in `sources.ts`. */
  readonly source: string;
  /** The provider's event id, or `body_` and the SHA-256 of the delivery where it has none. */
  readonly id: string;
  /** The most specific type, such as `invoice.paid` or `issues.opened`. */
  readonly type: string;
  /** The parsed body. Integers beyond 2^53 are `bigint`. Not validated unless the type has a `schema`. */
  readonly body: Body;
  /** The delivery as it came over the wire, before any inflating. */
  readonly rawBody: Uint8Array;
  /** Lower-case names; only headers that the provider preset lists, never one that authenticates. */
  readonly headers: Readonly<Record<string, string>>;
  /** When the first copy arrived, ISO 8601 UTC. */
  readonly receivedAt: string;
  /** When the provider says it happened, ISO 8601 UTC, where it says so. */
  readonly occurredAt: string | undefined;
}

/** How {@link Work.step} finds out what an earlier attempt did. */
export interface StepOptions<T> {
  /**
   * Asks the remote side whether it was done already; `undefined` means it was not.
   * For APIs without idempotency keys, or whose keys expire before a late redrive.
   */
  readonly alreadyDone?: (key: string) => Promise<T | undefined>;
  /**
   * `hash`, the default: SHA-256 hex of source, event id and step name.
   * `event-id`: the event id itself, for APIs that want it. After {@link Work.alsoOnce}, the name that it gave.
   */
  readonly key?: 'hash' | 'event-id';
}

/**
 * Everything a handler can do. Nothing of it is sent before the handler has returned, and nothing of
 * it can be used after that: await everything you begin.
 */
export interface Work {
  /**
   * Adds a write to the commit.
   *
   * A handler that read before it writes puts a condition on what it read: the commit may be sent again. A condition that
   * does not hold is a failed attempt, tried again and in the end parked. What your business expects to happen (sold out)
   * is therefore read first, and written as one result or the other.
   *
   * @throws OncehookError `INVALID_WORK` for a second write to one item, a write to one of
   * Oncehook's own tables, too many items, or a value DynamoDB cannot store; the message
   * names the field.
   */
  write(item: TransactWriteItem): void;
  /**
   * Adds an outbox message to the commit; it is sent after it.
   *
   * @param group With the setting `outboxFifo` the messages of one group are consumed one after another. A later one may
   * come first: where that matters, give the payload a version.
   * @throws OncehookError `INVALID_WORK` for a payload that is not JSON, naming the field, or for a message whose row
   * would be over DynamoDB's 400 KB, naming its topic and bytes.
   */
  emit(topic: string, payload: JsonValue, options?: { readonly group?: string }): void;
  /**
   * Does something outside the transaction, and remembers that it was done: the result
   * is recorded on the claimed row and returned on the next attempt instead of running again.
   *
   * It happens even if the commit is refused afterwards. What may happen only if the event was applied, such as a mail,
   * belongs in the consumer of a message that the handler emits.
   *
   * @param name Unique within the handler; part of the idempotency key.
   * @param run Gets a key that is the same on every attempt of this event and step.
   * The result comes back as the next attempt would get it: a small `bigint` as a `number`.
   *
   * @throws whatever `run` throws; OncehookError `INVALID_WORK` for a name used twice or a
   * result that cannot be stored.
   */
  step<T>(name: string, run: (idempotencyKey: string) => Promise<T>, options?: StepOptions<T>): Promise<T>;
  /**
   * Gives the change a name besides its event id, for one that also comes as another event: twins that are given the
   * same name are applied once. It joins the commit, so the first to commit wins. Nothing of the other is written; it
   * ends as superseded, and is answered as a duplicate. The name is remembered as long as the event.
   *
   * Call it before the first step with an effect: after it no step is begun if the twin was applied already, and the keys of
   * steps and objects come from the name, so that twins that run at once ask the outside with the same ones.
   *
   * @param name The same for both, whatever their sources. Something that no other change can be called.
   * @throws OncehookError `INVALID_WORK` for a blank name, or a second one.
   */
  alsoOnce(name: string): void;
  /** A name for a file or object that is the same on every attempt, so that a rerun overwrites. */
  objectKey(name: string): string;
  /** Aborts one second before the invocation ends. A handler that goes on after it is killed. */
  readonly signal: AbortSignal;
  /** Counts from 1; more than 1 means that an earlier attempt did not end in a commit. */
  readonly attempt: number;
}

/**
 * What a handler of events or of messages gives back: what to remember, or nothing.
 *
 * `void` is in it for arrows of one expression, such as `async () => work.emit(…)`. Their type is `Promise<void>`, which
 * is not assignable to `Promise<undefined>`; without it authors had to write braces or a `return` for nothing.
 */
// biome-ignore lint/suspicious/noConfusingVoidType: arrows of one expression return `Promise<void>`
export type HandlerAnswer = Promise<HandlerResult | undefined | void>;

/** Applies one event: asks for writes and messages, and returns what to remember, or nothing. */
export type Handler<Body = unknown> = (event: WebhookEvent<Body>, work: Work) => HandlerAnswer;

/** Makes an event type apply in order: an event whose sequence is not above the last applied one is dropped. */
export interface OrderRule<Body = unknown> {
  /** What the sequence belongs to, for example an account id. */
  readonly resource: (event: WebhookEvent<Body>) => string;
  /** A whole number of at most 38 digits; as a string of digits it is compared as a number. */
  readonly sequence: (event: WebhookEvent<Body>) => number | bigint | string;
  /** What to do with an equal sequence of another event. Use `apply` for timestamps of one second. @default 'drop' */
  readonly tie?: 'drop' | 'apply';
}

/** A handler with rules about its events. */
export interface EventRule<Body = unknown> {
  readonly handle: Handler<Body>;
  readonly order?: OrderRule<Body>;
  /** Checked before the handler runs; any Standard Schema, for example zod or valibot. */
  readonly schema?: StandardSchema<unknown, Body>;
  /**
   * What happens when a condition on one of the handler's writes fails. `fail` counts a failed attempt. `rerun` first
   * runs the handler again, up to 10 times, which suits an ORM's optimistic locking.
   *
   * @default 'fail'
   */
  readonly onConditionFailed?: 'fail' | 'rerun';
}

/** Where a body says in which version it is written, and which one is meant. */
export interface BodyVersion {
  readonly json: readonly string[];
  readonly is: string;
}

/** A rule as its source has it. */
export interface SourceRule<Body = unknown> extends EventRule<Body> {
  /** What the handler is written for: an event that says another one is parked. */
  readonly version?: BodyVersion;
  /** The receiver's `around` hook. */
  readonly around?: ((event: WebhookEvent, next: () => Promise<unknown>) => unknown) | undefined;
}
