import { Duration } from 'aws-cdk-lib';
import { type AlarmProps, ComparisonOperator, type IMetric, Stats, TreatMissingData } from 'aws-cdk-lib/aws-cloudwatch';
import { METRICS, SOURCE_DIMENSION } from '../../lambda/contract.ts';
import type { DeliveryQueues } from '../outbox/delivery-queues.ts';
import type { Parts } from '../parts.ts';
import type { FunctionWithRole } from '../resources/function-with-role.ts';
import type { OwnMetrics } from './metrics.ts';

/** One alarm. Its name is also that of its section in `docs/operations/runbook.md`. */
export interface AlarmDefinition {
  readonly name: string;
  /** `high`: something is lost or late until somebody acts. `medium`: something else has stepped in. */
  readonly severity: 'high' | 'medium';
  /** One sentence. */
  readonly meaning: string;
  readonly metric: IMetric;
  /** The threshold. @default 1 */
  readonly atLeast?: number;
  /** Of the threshold, in the plural. */
  readonly unit: 'answers' | 'attempts' | 'errors' | 'events' | 'messages' | 'ms' | 'seconds' | 'throttles';
  /** Rings too when no value comes: for a metric that is sent as long as all is well. */
  readonly ringsWhenSilent?: true;
}

/**
 * Scanners and a stray old secret stay below it; a flood that costs a dollar a day does not, and neither does a throttle
 * that turns real deliveries away for more than some seconds.
 */
const MANY_REFUSED = 1000;

/** One failed attempt waits no longer than this for the next one. */
const EVENTS_QUEUE_AGE_SECONDS = 3600;

/**
 * Half of the 14 days for which the DLQ keeps an event. SQS counts them from when a message was first sent, but tells
 * the age from when it came to the DLQ: one that SQS itself moved there was up to 6.25 days old by then
 * (`maxReceiveCount` in `events-queues.ts`), and this rings before its end too.
 *
 * @see https://docs.aws.amazon.com/AWSSimpleQueueService/latest/SQSDeveloperGuide/setting-up-dead-letter-queue-retention.html
 */
const EVENTS_DLQ_AGE_SECONDS = 7 * 86_400;

/** The sweep sends what is overdue within three minutes by default; three times that is no longer a hiccup. */
const OUTBOX_OLDEST_MS = 10 * 60_000;

/** Far from the stream's 24 h, and far from the 6 h after which Lambda gives a record up: time to act before either. */
const ITERATOR_AGE_MS = 60 * 60_000;

/** Every alarm of a stack, but for those that a source asks for. */
export function alarmsOf(parts: Parts, { total, highest }: OwnMetrics): readonly AlarmDefinition[] {
  const { ingress, receive, retries, outbox, deliveries, reconciliation } = parts;
  const { ownApi: api } = ingress;
  const { queues: events, work } = retries;
  const { queues, dispatch } = outbox;
  return [
    {
      name: 'NotAcknowledged',
      severity: 'high',
      meaning: 'A delivery was answered 5xx: its event was neither applied nor queued.',
      // The API's metric also has what no function lived to tell; without it, that is left to the alarms on the function.
      metric: api?.metricServerError() ?? total(METRICS.notAcknowledged),
      unit: 'answers',
    },
    {
      name: 'ManyRefused',
      severity: 'high',
      meaning: 'Many requests were answered 4xx: a flood, a secret that does not fit, or a throttle that is too low.',
      // Here too: ours has nothing of what a throttle turned away.
      metric: api?.metricClientError() ?? total(METRICS.rejected),
      atLeast: MANY_REFUSED,
      unit: 'answers',
    },
    {
      name: 'Parked',
      severity: 'high',
      meaning: 'An event was given up and waits in the events DLQ.',
      metric: total(METRICS.parked),
      unit: 'events',
    },
    {
      name: 'EventsDlq',
      severity: 'high',
      meaning: 'The events DLQ has an event that is not applied.',
      metric: events.deadLetters.metricApproximateNumberOfMessagesVisible(),
      unit: 'events',
    },
    {
      name: 'EventsDlqAge',
      severity: 'high',
      meaning: 'An event has been in the events DLQ for a week, and SQS deletes it in the next one.',
      metric: events.deadLetters.metricApproximateAgeOfOldestMessage(),
      atLeast: EVENTS_DLQ_AGE_SECONDS,
      unit: 'seconds',
    },
    {
      name: 'EventsQueueAge',
      severity: 'medium',
      meaning: 'An event has waited in the events queue for over an hour.',
      metric: events.events.metricApproximateAgeOfOldestMessage(),
      atLeast: EVENTS_QUEUE_AGE_SECONDS,
      unit: 'seconds',
    },
    {
      name: 'Failed',
      // The event is queued or its provider was told to send again; if that is in vain, `Parked` rings.
      severity: 'medium',
      meaning: 'An attempt at an event failed, and the event is tried again.',
      metric: total(METRICS.failed),
      unit: 'attempts',
    },

    // Of the two functions that apply events. The others have alarms on what they leave undone.
    {
      name: 'ReceiveErrors',
      severity: 'high',
      meaning: 'Receive died or ran into its timeout, so a delivery was not acknowledged.',
      metric: receive.lambda.metricErrors(),
      unit: 'errors',
    },
    {
      name: 'ReceiveThrottles',
      severity: 'high',
      meaning: 'A delivery found no concurrency left for receive and was not acknowledged.',
      metric: receive.lambda.metricThrottles(),
      unit: 'throttles',
    },
    {
      name: 'WorkErrors',
      // The message is still in the events queue, and its event is tried again when the lease has ended.
      severity: 'medium',
      meaning: 'Work died or ran into its timeout in the middle of an attempt.',
      metric: work.lambda.metricErrors(),
      unit: 'errors',
    },
    {
      name: 'WorkThrottles',
      severity: 'medium',
      meaning: 'Work found no concurrency left, and queued events wait.',
      metric: work.lambda.metricThrottles(),
      unit: 'throttles',
    },

    {
      name: 'OutboxStuck',
      severity: 'high',
      meaning: 'A message could not be sent to the outbox queue and is no longer tried.',
      // How many there are, told by each run of the sweep: a sum would count one message once a minute.
      metric: highest(METRICS.outboxStuck),
      unit: 'messages',
    },
    {
      name: 'OutboxOldest',
      severity: 'high',
      meaning: 'A message has waited in the outbox for over 10 minutes, or the sweep, which looks, does not run.',
      metric: highest(METRICS.outboxOldestMs),
      atLeast: OUTBOX_OLDEST_MS,
      unit: 'ms',
      ringsWhenSilent: true,
    },
    {
      name: 'DispatchIteratorAge',
      severity: 'medium',
      meaning: 'Dispatch is over an hour behind the stream, and messages go out by the sweep.',
      metric: dispatch.lambda.metric('IteratorAge', { statistic: Stats.MAXIMUM }),
      atLeast: ITERATOR_AGE_MS,
      unit: 'ms',
    },
    {
      name: 'OutboxDlq',
      severity: 'high',
      meaning: 'A consumer of the outbox queue gave a message up, or received it too often.',
      metric: queues.deadLetters.metricApproximateNumberOfMessagesVisible(),
      unit: 'messages',
    },
    {
      name: 'StreamFailures',
      severity: 'medium',
      meaning: 'Lambda gave up a batch of the outbox stream, and its messages go out by the sweep.',
      metric: queues.streamFailures.metricApproximateNumberOfMessagesVisible(),
      unit: 'messages',
    },
    ...(deliveries === undefined ? [] : [deliveriesDlq(deliveries.queues)]),
    ...(reconciliation === undefined ? [] : [reconcileErrors(reconciliation.reconcile)]),
  ];
}

const deliveriesDlq = ({ deadLetters }: DeliveryQueues): AlarmDefinition => ({
  name: 'DeliveriesDlq',
  severity: 'high',
  meaning: 'A target did not take a message in about a day of attempts, and it is not tried any more.',
  metric: deadLetters.metricApproximateNumberOfMessagesVisible(),
  unit: 'messages',
});

const reconcileErrors = ({ lambda }: FunctionWithRole): AlarmDefinition => ({
  name: 'ReconcileErrors',
  severity: 'medium',
  meaning: 'A provider could not be asked what it sent, so nobody knows whether an event is missing.',
  metric: lambda.metricErrors(),
  unit: 'errors',
});

/** The definition as the CDK takes it. */
export const ringing = (definition: AlarmDefinition): AlarmProps => ({
  alarmDescription: describe(definition),
  metric: definition.metric,
  threshold: definition.atLeast ?? 1,
  comparisonOperator: ComparisonOperator.GREATER_THAN_OR_EQUAL_TO_THRESHOLD,
  evaluationPeriods: 1,
  // Where nothing happens, nothing fails; SQS and Lambda are silent about what is not used.
  treatMissingData: definition.ringsWhenSilent ? TreatMissingData.BREACHING : TreatMissingData.NOT_BREACHING,
});

/** All that a person needs who gets the alarm as a mail. */
const describe = ({ name, severity, meaning, atLeast = 1, unit, ringsWhenSilent }: AlarmDefinition): string =>
  `${name}. Severity: ${severity}. ${meaning} Rings at ${atLeast} or more ${unit} in five minutes, and ` +
  `${ringsWhenSilent ? 'when' : 'not when'} no data comes. Runbook: docs/operations/runbook.md#${name.toLowerCase()}`;

/**
 * Rings when a source had no event in so many hours, one after another. Its section in `docs/operations/runbook.md` is `Quiet`.
 *
 * @param hours At most 168.
 */
export const quietAlarm = ({ total }: OwnMetrics, source: string, hours: number): AlarmProps => ({
  alarmDescription:
    `Quiet. Severity: high. No event of ${source} came for ${hours} h: its provider may have switched the endpoint off. ` +
    'Runbook: docs/operations/runbook.md#quiet',
  metric: total(METRICS.received, { dimensionsMap: { [SOURCE_DIMENSION]: source }, period: Duration.hours(1) }),
  threshold: 1,
  comparisonOperator: ComparisonOperator.LESS_THAN_THRESHOLD,
  evaluationPeriods: hours,
  // An hour without an event has no value.
  treatMissingData: TreatMissingData.BREACHING,
});

/** Rings from a run that missed an event of a source to one that misses none. Its section in `docs/operations/runbook.md` is `Missing`. */
export const missingAlarm = ({ total }: OwnMetrics, source: string): AlarmProps => ({
  alarmDescription:
    `Missing. Severity: high. The provider of ${source} sent an event that never arrived. ` +
    'Runbook: docs/operations/runbook.md#missing',
  metric: total(METRICS.missing, { dimensionsMap: { [SOURCE_DIMENSION]: source }, statistic: Stats.MAXIMUM }),
  threshold: 1,
  comparisonOperator: ComparisonOperator.GREATER_THAN_OR_EQUAL_TO_THRESHOLD,
  evaluationPeriods: 1,
  // Between two runs there is no value, and the last one holds.
  treatMissingData: TreatMissingData.IGNORE,
});
