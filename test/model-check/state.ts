import type { Item } from '../../packages/local/dynamodb/embedded/attribute-value.ts';
import { T0 } from '../support/manual-clock.ts';

/** A message in a queue. */
export interface Message {
  readonly id: string;
  readonly body: string;
  readonly attributes: Readonly<Record<string, string>>;
  readonly groupId: string | undefined;
  readonly sentAt: number;
  readonly firstReceivedAt: number | undefined;
  readonly visibleAt: number;
  readonly receives: number;
}

/** A delivery that the provider retries until it gets a success response. */
export interface PendingDelivery {
  readonly source: string;
  readonly body: string;
  readonly dueAt: number;
}

/**
 * The complete simulated state, excluding the running code. It is immutable, so saving and restoring a snapshot is
 * free.
 */
export interface State {
  /** Epoch milliseconds, by the clock of AWS. */
  readonly now: number;
  readonly tables: Readonly<Record<string, ReadonlyMap<string, Item>>>;
  /** Client tokens of applied transactions. */
  readonly tokens: ReadonlySet<string>;
  /** New outbox rows that the stream has not delivered yet, with their sequence numbers. */
  readonly stream: readonly (readonly [number: number, row: Item])[];
  /** Each queue's messages in the order sent, by queue URL. */
  readonly queues: Readonly<Record<string, readonly Message[]>>;
  /** The send times of outbox messages, keyed by ID and creation time, and of FIFO deduplication IDs. */
  readonly sentIds: ReadonlyMap<string, number>;
  readonly bodies: ReadonlyMap<string, Uint8Array>;
  readonly owed: readonly PendingDelivery[];
  /** The forwarded events that a route has saved, in that order, each with the epoch of its lock. */
  readonly saved: readonly { readonly key: string; readonly epoch: number }[];
  /** The runs of the `long outage` handler that its inbox row did not schedule. */
  readonly unscheduledRuns: readonly ('early' | 'after a park')[];
  /** The counter that numbers messages and stream records. */
  readonly named: number;
  /** Whether the cause of the handlers' failures has been fixed. */
  readonly isFixed: boolean;
}

/** The initial, empty state. */
export const EMPTY: State = {
  now: T0,
  tables: {},
  tokens: new Set(),
  stream: [],
  queues: {},
  sentIds: new Map(),
  bodies: new Map(),
  owed: [],
  saved: [],
  unscheduledRuns: [],
  named: 0,
  isFixed: false,
};

/** A mutable reference to the current state. */
export interface World {
  state: State;
}

/** Replaces a part of the state. */
export function change(world: World, changes: Partial<State>): void {
  world.state = { ...world.state, ...changes };
}

const digests = new WeakMap<object, string>();

/**
 * Returns a string that is equal for equal values. It is cached, because consecutive states share most of their parts.
 */
export function digestOf(value: unknown): string {
  if (typeof value !== 'object' || value === null) return String(value);
  const known = digests.get(value);
  if (known !== undefined) return known;
  const digest =
    value instanceof Map || value instanceof Set
      ? [...value.entries()]
          .map(([key, item]) => `${key} ${digestOf(item)}`)
          .sort()
          .join()
      : JSON.stringify(value);
  digests.set(value, digest);
  return digest;
}

/** Returns a string that is equal for equal states. */
export const digestOfWorld = ({ tables, queues, ...others }: State): string =>
  [tables, queues, others]
    .flatMap((part) => Object.entries(part).map(([name, value]) => `${name} ${digestOf(value)}`))
    .join('\n');
