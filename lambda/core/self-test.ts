/**
 * The protocol between `oncehook doctor --deep` and the functions.
 *
 * Synthetic events are created only by invoking a function directly, which IAM authenticates. No HTTP request creates one,
 * so knowing a provider's secret does not help. They are not authenticated by a signature, because some presets'
 * secrets are public keys or IDs.
 */

/** The source of synthetic events. No user's source can have this name, because of its colon. */
export const SELF_TEST_SOURCE = 'doctor:';

/** The receive function rejects a request with this header, and returns the SHA-256 of its body in the same header. */
export const ECHO_HEADER = 'x-oncehook-echo';

/** The topic of a synthetic message that may enter the outbox queue, because Oncehook's consumer function reads it. */
export const CONSUMED_TOPIC = 'consumed';

/**
 * How many times the self-test requeues an event. It exceeds the roughly 16 invocations after which Lambda's recursive
 * loop detection stops a chain.
 */
export const REQUEUES = 20;

/** How many times the `duplicates` event is delivered. */
export const COPIES = 10;

/** Whether an outbox ID belongs to a synthetic event. */
export const isSyntheticMessage = (id: string): boolean => id.startsWith(`${SELF_TEST_SOURCE}#`);

/** The types of synthetic events. The first two are applied inline, and the others by the worker. */
export type Scenario = 'duplicates' | 'conflict' | 'dispatched' | typeof CONSUMED_TOPIC | 'requeued' | 'large';

/** The payload of a direct invocation, beside `oncehook: 'self-test'`. */
export type SelfTestRequest =
  /** `tables` has the DynamoDB actions that the construct grants on each of the user's tables. */
  | { readonly step: 'check'; readonly tables: Readonly<Record<string, readonly string[]>> }
  | { readonly step: 'deliver'; readonly scenario: Scenario; readonly body: string };

/** The state of a database that accepted a write. */
export interface DatabaseHealth {
  readonly schema: string;
  readonly usesTls: boolean;
  readonly freeConnections: number;
}

/** The result of probing a forwarding URL. It names the host, but not the path or the response's body. */
export interface RouteCheckResult {
  readonly verdict: 'ok' | 'warn' | 'fail';
  readonly detail: string;
}

/** The probe result shared by those forwarding rules of one source that got the same response. */
export interface ForwardingResult extends RouteCheckResult {
  readonly source: string;
  /** The rules' keys in `on`. */
  readonly types: readonly string[];
}

/** An IAM action, such as `sqs:SendMessage`, and the name of its resource. */
export interface Permission {
  readonly action: string;
  readonly resource: string;
}

/** A function's response. It never contains a secret or user data. */
export interface SelfTestResponse {
  readonly version: string;
  /** From the start of the process until the bundle had loaded. */
  readonly startMs: number;
  readonly problems: readonly string[];
  /** The number of permissions probed, including the inconclusive ones. */
  readonly probes?: number;
  /** The permissions whose probes were rejected as invalid, which proves nothing. */
  readonly inconclusive?: readonly Permission[];
  readonly databases?: readonly DatabaseHealth[];
  /** From the worker only. */
  readonly forwarding?: readonly ForwardingResult[];
  /** The outcome of each delivery. */
  readonly outcomes?: readonly string[];
}
