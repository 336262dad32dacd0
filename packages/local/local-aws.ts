import type { Endpoints } from './endpoints.ts';
import type { InstanceView } from './functions/instance.ts';
import type { InvocationResult } from './functions/invocation.ts';
import type { LogFeed } from './functions/log-feed.ts';
import type { Gateway } from './gateway/gateway.ts';
import type { Mappings } from './mappings/event-sources.ts';
import type { Principal, PrincipalOptions } from './principal.ts';
import type { SourceDescription } from './template/receiver.ts';

export interface Credentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
}

/** A running local emulator. */
export interface LocalAws {
  /** Without a trailing slash. */
  readonly apiUrl: string;
  /** What comes before a source's name in its URL, and the slash between them. */
  readonly webhooksUrl: string;
  /** `undefined` when the console page is switched off. */
  readonly consoleUrl: string | undefined;
  readonly region: string;
  readonly credentials: Credentials;
  /** Where the services listen: what people and tests use, past the gateway that stands before the functions. */
  readonly endpoints: Endpoints;
  /** What CloudFormation here knows it by. */
  readonly stackName: string;
  /** The sources that have a webhook URL here, with the types that have a handler. */
  readonly sources: readonly SourceDescription[];
  /** The module that declares them, where the app says it. */
  readonly entry: string | undefined;
  /** The environment and bundling options with which the CLI imports the entry module. */
  readonly loadWith?: unknown;
  /** Where deliveries of a source go. */
  webhookUrl(source: string): string;
  /** Names of the tables by `inbox`, `outbox`, `sequences` and the keys of the user's tables. */
  readonly tables: Readonly<Record<string, string>>;
  /** URLs of the queues by `events`, `eventsDlq`, `outbox`, `outboxDlq`, …. Their messages are in memory. */
  readonly queues: Readonly<Record<string, string>>;
  /** Names of the buckets: `bodies`. Their objects are in memory. */
  readonly buckets: Readonly<Record<string, string>>;
  /** The signing secrets each source was given when it was first seen here. */
  readonly secrets: Readonly<Record<string, readonly string[]>>;
  /** The Secrets Manager secret that holds them. */
  readonly signingSecretId: string;
  /** The one that holds the API keys of providers, where one is asked what it sent. */
  readonly apiKeysId: string | undefined;
  /** CloudWatch namespace of the receiver's own metrics. */
  readonly metricNamespace: string;
  /** What the functions and their platform have logged. */
  readonly logs: LogFeed;
  /** What the functions ask of the services, what they may, and what goes wrong with it. */
  readonly gateway: Gateway;
  /**
   * Ports of their own for someone who is held against a policy, as a function is against its role.
   *
   * @throws UserError for a policy that cannot be judged here.
   */
  asPrincipal(options: PrincipalOptions): Promise<Principal>;
  /**
   * The document of a managed policy of the stack, by logical id or ARN, every reference resolved.
   *
   * @throws UserError when there is none, or it names what has no ARN here.
   */
  managedPolicy(idOrArn: string): Readonly<Record<string, unknown>>;
  /**
   * Runs a function once with an event of the caller's, past the HTTP API; by its key, such as `receive`.
   *
   * @param trace the trace header, by which a chain of calls goes on
   */
  invoke(functionKey: string, event: unknown, trace?: string): Promise<InvocationResult>;
  /** Runs a schedule now, by its rule's logical id or its function's key, such as `sweep`. */
  fireSchedule(ruleOrFunctionKey: string): Promise<InvocationResult>;
  /** The streams and queues that lead to functions. */
  readonly mappings: Mappings;
  /** The instances that are alive now. */
  instances(): readonly InstanceView[];
  /** Kills (SIGKILL) the instances of one function, or all, and returns how many there were. */
  killInstances(functionKey?: string): Promise<number>;
  /**
   * Takes the embedded DynamoDB away for a second; resolves when it answers again, with everything that it has
   * answered before. Meanwhile every call is cut.
   *
   * @throws Error without a data directory, because it would come back empty, and with a DynamoDB of somebody else.
   */
  restartDynamoDb(): Promise<void>;
  /** Ends every process and frees every port. A second call waits for the first. */
  stop(): Promise<void>;
}

export type { InstanceView };
