import { Tracing } from 'aws-cdk-lib/aws-lambda';
import type { SourceDescription } from '../../lambda/authoring/describe-entry.ts';
import { type DedupWindowDays, defaultDedupWindowDays } from './dedup-window.ts';
import { deliverTo } from './deliver-to.ts';
import {
  certificateArn,
  either,
  emailAddress,
  hostName,
  kmsKeyArn,
  oneOf,
  type SettingRule,
  tracingMode,
  wholeNumber,
  yesOrNo,
} from './setting-rules.ts';

/** One setting: what it takes, and what it is when left out. */
export interface Setting<Value> {
  readonly rule: SettingRule<Value>;
  readonly fallback: (sources: readonly SourceDescription[]) => Value;
}

export const STAGES = ['dev', 'prod'] as const;
export type Stage = (typeof STAGES)[number];
export const DEFAULT_STAGE: Stage = 'dev';

/**
 * The largest body a function can be handed: Lambda takes 6 MB of request, in which API Gateway
 * may put the body as base64, a third longer, beside up to 10 KB of headers. 4 MiB become 5.6 MB.
 *
 * @see https://docs.aws.amazon.com/lambda/latest/dg/gettingstarted-limits.html
 */
const LARGEST_BODY_BYTES = 4 * 1024 * 1024;

/**
 * HTTP API gives up on an integration after 30 s; the function has to be done before.
 *
 * @see https://docs.aws.amazon.com/apigateway/latest/developerguide/http-api-quotas.html
 */
const LONGEST_RECEIVE_SECONDS = 29;

/** @see https://docs.aws.amazon.com/lambda/latest/dg/gettingstarted-limits.html */
const LONGEST_FUNCTION_SECONDS = 900;

/** @see https://docs.aws.amazon.com/AmazonCloudWatchLogs/latest/APIReference/API_PutRetentionPolicy.html */
const LOG_RETENTION_DAYS = [
  1, 3, 5, 7, 14, 30, 60, 90, 120, 150, 180, 365, 400, 545, 731, 1096, 1827, 2192, 2557, 2922, 3288, 3653,
];

/** The settings of this repository's own app alone, documented as the others are. */
export const APP_SETTINGS = {
  /**
   * Part of the stack's name, so that both stages fit one account. `prod` keeps its tables, queues, bucket, secret
   * and logs when the stack is deleted and protects the tables from deletion; `dev` removes everything, but for a
   * bucket that still has objects: docs/operations/retained-tables.md.
   *
   * @default dev
   */
  stage: withDefault(oneOf(...STAGES), DEFAULT_STAGE),
} as const;

/**
 * Every setting of a receiver, and all there is to say of it. The construct's props, their check and `docs/reference/settings.md` are
 * made of this table and its comments.
 */
export const SETTINGS = {
  /**
   * Days for which an applied event is remembered. A copy that comes later cannot be told from a new event. A window
   * shorter than a source's retry horizon is refused. With `forever`, rows are never deleted. After a rise, rows
   * written before it are still deleted after the old window: docs/operations/upgrade.md says what to heed.
   *
   * @default 14, or twice the longest retry horizon of the sources where that is more
   */
  dedupWindowDays: {
    rule: either(wholeNumber(1, 3650), oneOf('forever')),
    fallback: defaultDedupWindowDays,
  } satisfies Setting<DedupWindowDays>,
  /**
   * Seconds that one delivery may take, handler included; the lease of a claim is as long. At least 3, because
   * nothing is claimed with less than 2 left; at most 29, because HTTP API ends at 30.
   *
   * @default 10
   */
  receiveTimeoutSeconds: withDefault(wholeNumber(3, LONGEST_RECEIVE_SECONDS), 10),
  /**
   * Memory of the receive function in MB; Lambda gives processor time in proportion. Less than 256 does not hold the
   * largest body as text, as bytes and parsed.
   *
   * @default 512
   */
  receiveMemoryMb: withDefault(wholeNumber(256, 10_240), 512),
  /**
   * Deliveries that run at once, kept for receive alone out of the account's concurrency: nothing else in the account
   * can use it up, and receive never has more, so a delivery beyond it is answered 5xx. Lambda leaves 100 unreserved
   * and refuses a deploy that would leave less. The quota of a new account can be as low as 10: it allows no
   * reservation, so have it raised first (Service Quotas, Lambda, concurrent executions). `work` takes no
   * reservation: what finds no room waits in its queue, and `workConcurrency` limits it.
   *
   * @default none, and receive shares the account's concurrency with everything else in it
   */
  receiveReservedConcurrency: optional(wholeNumber(1, 10_000)),
  /**
   * Bytes of a body after decoding and inflating; a larger one is answered 413. The most is what fits Lambda's 6 MB
   * request as base64.
   *
   * @default 4194304
   */
  maxBodyBytes: withDefault(wholeNumber(1024, LARGEST_BODY_BYTES), LARGEST_BODY_BYTES),
  /**
   * Milliseconds that a copy of a running event waits for it to finish. Never more than a third of the provider's
   * deadline, and never beyond the function's own time.
   *
   * @default 1500
   */
  joinMs: withDefault(wholeNumber(0, 10_000), 1500),
  /**
   * Attempts after which an event is parked: it then waits in the events DLQ for you. A crash of the function counts,
   * a wait for another copy of the event does not. At least 2: with 1 every hiccup would park.
   *
   * @default 5
   */
  maxAttempts: withDefault(wholeNumber(2, 20), 5),
  /**
   * Seconds that an event waits at most after its first failed attempt; the limit doubles with each further one, up
   * to an hour, and the wait is a random part of it. With the defaults an event is parked within about a quarter of
   * an hour: time for what it depends on to come back, and soon enough to be noticed.
   *
   * @default 60
   */
  retryAfterSeconds: withDefault(wholeNumber(1, 3600), 60),
  /**
   * Seconds that one attempt at a queued event may take, handler included; the lease of its claim is as long. At
   * least 3, because nothing is claimed with less than 2 left; at most 900, Lambda's own limit. The events queue
   * hides a message for six times as long, so an event whose process died waits longer when this is longer.
   *
   * @default 120
   */
  workTimeoutSeconds: withDefault(wholeNumber(3, LONGEST_FUNCTION_SECONDS), 120),
  /**
   * Memory of the work function in MB; Lambda gives processor time in proportion. The bodies are those of receive,
   * and so is the least.
   *
   * @default 512
   */
  workMemoryMb: withDefault(wholeNumber(256, 10_240), 512),
  /**
   * Attempts at queued events that run at once. All functions of an account share its concurrency, and a webhook that
   * finds none left is a lost event for a sender that does not try again: a backlog must not use it up. The default
   * is a twentieth of the usual 1,000, and 250 events a second at 200 ms each. An account whose quota is still 10
   * wants 5 or less. 2 is the least that Lambda takes, 1,000 the most.
   *
   * @default 50
   */
  workConcurrency: withDefault(wholeNumber(2, 1000), 50),
  /**
   * Whether the outbox queue is a FIFO queue, which gives out the messages of a group one after another, in the order
   * in which it got them. That is mostly, but not always, the order of their commits. Decide before the first deploy:
   * a change makes a new queue and a new DLQ, and what is in the old ones has to be consumed first. The old queue is
   * kept unless `removalPolicy` is `DESTROY`, and has to be deleted before you can change back.
   *
   * @default false
   */
  outboxFifo: withDefault(yesOrNo, false),
  /**
   * Seconds for which a message that is due is left to the stream before the sweep, which runs every minute, sends
   * it. Less sends more messages twice, by stream and sweep at once; more makes a message that the stream missed come
   * later.
   *
   * @default 120
   */
  sweepAfterSeconds: withDefault(wholeNumber(5, 3600), 120),
  /**
   * Targets outside that get the messages of the outbox as signed HTTP requests: docs/guides/outbound-webhooks.md. A target gets the
   * `topics` it names, or all; a request may take `timeoutSeconds`, 1 to 30. The deliverer is then the one consumer
   * of the outbox queue, so `entry` must export no `consumer`. Only https, and no host of a private
   * network.
   *
   * @default nothing is delivered, and the outbox queue is for a consumer of yours
   */
  deliverTo: optional(deliverTo),
  /**
   * Days that log lines are kept: the functions' and the access log.
   *
   * @default 30
   */
  logRetentionDays: withDefault(oneOf(...LOG_RETENTION_DAYS), 30),
  /**
   * Whether AWS X-Ray traces the functions: how long each invocation took to start and to run, and the way of an
   * event from function to function through queues. Lambda records it; the bundles have no SDK of X-Ray, so calls to
   * AWS are no parts of a trace. An HTTP API records nothing. It costs by the trace.
   *
   * @default false
   */
  tracing: withDefault(tracingMode, Tracing.DISABLED),
  /**
   * Gets a mail for each alarm that rings. SNS first sends a mail that asks for a confirmation, and nothing else
   * before somebody follows its link. The topic is encrypted with a KMS key of the stack, at about a dollar a month,
   * because CloudWatch may not use the free one. The output `AlarmTopicArn` is for more subscriptions than this
   * one's.
   *
   * @default alarms ring in CloudWatch alone
   */
  alarmEmail: optional(emailAddress),
  /**
   * Requests a second that API Gateway lets through to one source in the long run; each source has a throttle of its
   * own. More is answered 429, which is a lost event for a sender that does not try again: it is a limit on cost in a
   * flood, not a way to slow a sender. At the default a flood that lasts costs some $70 a day; its alarm is
   * `ManyRefused`. The account's own quota for all APIs together (10,000, in some Regions 2,500) holds too.
   *
   * @default 500
   */
  throttleRatePerSecond: withDefault(wholeNumber(1, 100_000), 500),
  /**
   * Requests that may arrive at one source at once before the rate counts; senders send in bursts. The default is the
   * account's quota in the smallest Regions; elsewhere it is 5,000.
   *
   * @default 1250
   */
  throttleBurst: withDefault(wholeNumber(1, 100_000), 1250),
  /**
   * A host name of yours for the webhook URLs, with `domainCertificateArn`. Point it, by a CNAME or an alias record,
   * to the output `DomainTarget`. API Gateway's own name is then switched off and answers 404, unless
   * `keepDefaultEndpoint` is set: do that first where providers send to it already.
   *
   * @default API Gateway's own name, `<id>.execute-api.<region>.amazonaws.com`
   */
  domainName: optional(hostName),
  /**
   * The ACM certificate that covers `domainName`, issued and in the Region of the stack, which is deployed to that
   * Region and no other.
   *
   * @default none, as there is no `domainName`
   */
  domainCertificateArn: optional(certificateArn),
  /**
   * Whether API Gateway's own name goes on answering beside `domainName`. Set it while you move providers from one to
   * the other, and take it out when the access log has no request to the old name any more: a second name is a way
   * around whatever stands before the first. Without a domain it changes nothing.
   *
   * @default false
   */
  keepDefaultEndpoint: withDefault(yesOrNo, false),
  /**
   * Your own KMS key for the tables that the stack creates, in the same Region, which the stack has to say (`env`). Its key
   * policy must let the account's IAM policies grant its use.
   *
   * @default a key that AWS owns
   */
  customerKeyArn: optional(kmsKeyArn),
} as const;

function withDefault<Value>(rule: SettingRule<Value>, value: NoInfer<Value>): Setting<Value> {
  return { rule, fallback: () => value };
}

function optional<Value>(rule: SettingRule<Value>): Setting<Value | undefined> {
  return { rule, fallback: () => undefined };
}
