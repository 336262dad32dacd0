import type { Item } from '../../packages/local/dynamodb/embedded/attribute-value.ts';
import { T0 } from '../support/manual-clock.ts';

/** A message as a queue keeps it. */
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

/** A delivery that its sender makes again until somebody answers with success. */
export interface Owed {
  readonly source: string;
  readonly body: string;
  readonly dueAt: number;
}

/**
 * All of the world but the code that runs in it. Nothing in it is ever changed, only replaced: so a moment can be kept
 * and gone back to for nothing.
 */
export interface State {
  /** Epoch milliseconds, by the clock of AWS. */
  readonly now: number;
  readonly tables: Readonly<Record<string, ReadonlyMap<string, Item>>>;
  /** Client tokens of applied transactions. */
  readonly tokens: ReadonlySet<string>;
  /** Fresh outbox rows that the stream has not told of, with their sequence numbers. */
  readonly stream: readonly (readonly [number: number, row: Item])[];
  /** By URL, in the order in which they were sent. */
  readonly queues: Readonly<Record<string, readonly Message[]>>;
  /** When the queues had which outbox message of which commit, and FIFO queues which deduplication id. */
  readonly sentIds: ReadonlyMap<string, number>;
  readonly bodies: ReadonlyMap<string, Uint8Array>;
  readonly owed: readonly Owed[];
  /** The forwarded events that a route has saved, in that order, each with the epoch of its lock. */
  readonly saved: readonly { readonly key: string; readonly epoch: number }[];
  /** Counts messages and records, for their names. */
  readonly named: number;
  /** Whether the cause of failures was mended. */
  readonly isMended: boolean;
}

/** A world in which nothing has happened. */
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
  named: 0,
  isMended: false,
};

/** Where the state of the moment is kept. */
export interface World {
  state: State;
}

/** Replaces a part of the state. */
export function change(world: World, changes: Partial<State>): void {
  world.state = { ...world.state, ...changes };
}

const digests = new WeakMap<object, string>();

/** Equal for values that are alike. Most parts of a state are those of the one before it, and are known. */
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

/** Equal for worlds that are alike. */
export const digestOfWorld = ({ tables, queues, ...others }: State): string =>
  [tables, queues, others]
    .flatMap((part) => Object.entries(part).map(([name, value]) => `${name} ${digestOf(value)}`))
    .join('\n');
