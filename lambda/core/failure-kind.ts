/** The failures that code must recognize. Their kind is stored beside their name, so that no decision depends on a message. */

const FAILURE_KINDS = [
  /** `events erase` removed the message. */
  'erased',
  /** The message waits for a slot of its topic's `rateLimit`, and has not failed. */
  'slot-wait',
  /** The consumer has no handler for the topic. */
  'no-handler',
  /** A step's record could not be written, so its call may have acted without one. */
  'unrecorded-step',
  /** The handler was still waiting at the function's time limit, in a step or elsewhere. */
  'timeout-in-step',
  'timeout',
  /** `db.route` was busy. */
  'route-busy',
  /** Other transactions kept an item of the commit busy. */
  'commit-busy',
  /** The commit got no response, or another store's commit is not yet recorded in DynamoDB. */
  'commit-unknown',
] as const;

export type FailureKind = (typeof FAILURE_KINDS)[number];

export interface FailureKinds {
  /** Absent for an ordinary failure. */
  readonly kind?: FailureKind | undefined;
  /** The kind of an earlier failure that the message quotes. */
  readonly quotedKind?: FailureKind | undefined;
}

/** What a row stores as the `kind` of an ordinary failure. */
export const OTHER_KIND = 'other';

/** A symbol, because a user's error can have a property named `kind`. */
const KINDS = Symbol.for('oncehook.failureKinds');

/** Marks an error, so that its summary has these kinds. */
export const withKinds = <T extends object>(error: T, kinds: FailureKinds): T =>
  Object.defineProperty(error, KINDS, { value: kinds, configurable: true });

/** The kinds that {@link withKinds} gave a thrown value. */
export const kindsOfError = (error: unknown): FailureKinds =>
  (error instanceof Error ? Reflect.get(error, KINDS) : undefined) ?? {};

/** The kinds of a failure whose message quotes this one. */
export function quoting(quoted: FailureKinds | undefined): Pick<FailureKinds, 'quotedKind'> {
  const quotedKind = quoted?.quotedKind ?? quoted?.kind;
  return quotedKind === undefined ? {} : { quotedKind };
}

/** Whether the failure has one of these kinds, or quotes a failure that has. */
export const isOrQuotes = (failure: FailureKinds | undefined, ...kinds: readonly FailureKind[]): boolean =>
  kinds.some((kind) => kind === failure?.kind || kind === failure?.quotedKind);

/** Reads stored kinds. An unknown one is omitted. */
export function decodeKinds(stored: Readonly<Record<string, unknown>>): FailureKinds {
  const [kind, quotedKind] = ['kind', 'quotedKind'].map((name) => FAILURE_KINDS.find((each) => each === stored[name]));
  return { ...(kind !== undefined && { kind }), ...(quotedKind !== undefined && { quotedKind }) };
}
