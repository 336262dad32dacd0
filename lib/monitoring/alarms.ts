import { Stats } from 'aws-cdk-lib/aws-cloudwatch';
import type { IQueue } from 'aws-cdk-lib/aws-sqs';
import { METRICS } from '../../lambda/contract.ts';
import type { EventHistory } from '../history/event-history.ts';
import type { DeliveryQueues } from '../outbox/delivery-queues.ts';
import { type Parts, usesSql } from '../parts.ts';
import type { FunctionWithRole } from '../resources/function-with-role.ts';
import type { AlarmDefinition } from './alarm-props.ts';
import type { OwnMetrics } from './metrics.ts';

/**
 * Scanners and a stray old secret stay below it; a flood that costs a dollar a day does not, and neither does a throttle
 * that turns real deliveries away for more than some seconds.
 */
const MANY_REFUSED = 1000;

/** One failed attempt waits no longer than this for the next one. */
const EVENTS_QUEUE_AGE_SECONDS = 3600;

/** Half of the queue's 14 days. `EventsQueueAge` fires throughout a pause, so it cannot warn of a forgotten one. */
const EVENTS_QUEUE_RETENTION_SECONDS = 7 * 86_400;

/**
 * Half of the 14 days for which the DLQ keeps an event. SQS counts them from when a message was first sent, but tells
 * the age from when it came to the DLQ: one that SQS itself moved there was up to 6.25 days old by then
 * (`MAX_RECEIVES.events`), and this fires before its end too.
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
      meaning: 'A delivery got a 5xx response, so its event was neither applied nor queued.',
      // The API's metric also has what no function lived to tell; without it, that is left to the alarms on the function.
      metric: api?.metricServerError() ?? total(METRICS.notAcknowledged),
      unit: 'responses',
    },
    {
      name: 'ManyRefused',
      severity: 'high',
      meaning: 'Many requests got a 4xx response. Check for a flood, a wrong signing secret or a low rate limit.',
      // Here too: ours has nothing of what a throttle turned away.
      metric: api?.metricClientError() ?? total(METRICS.rejected),
      atLeast: MANY_REFUSED,
      unit: 'responses',
    },
    {
      name: 'Parked',
      severity: 'high',
      meaning: 'An event is no longer retried and was moved to the events dead-letter queue.',
      metric: total(METRICS.parked),
      unit: 'events',
    },
    {
      name: 'EventsDlq',
      severity: 'high',
      meaning: 'The events dead-letter queue is not empty.',
      metric: events.deadLetters.metricApproximateNumberOfMessagesVisible(),
      unit: 'events',
    },
    {
      name: 'EventsDlqAge',
      severity: 'high',
      meaning: 'An event has been in the dead-letter queue for a week. SQS deletes it within another week.',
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
      name: 'EventsQueueRetention',
      severity: 'high',
      meaning: 'An event has been in the events queue for a week. SQS deletes it within another week.',
      metric: events.events.metricApproximateAgeOfOldestMessage(),
      atLeast: EVENTS_QUEUE_RETENTION_SECONDS,
      unit: 'seconds',
    },
    {
      name: 'Failed',
      // The event is queued or its provider was told to send again; if that is in vain, `Parked` fires.
      severity: 'medium',
      meaning: 'An attempt failed. The event will be retried.',
      metric: total(METRICS.failed),
      unit: 'attempts',
    },

    // Of the two functions that apply events. The others have alarms on what they leave undone.
    {
      name: 'ReceiveErrors',
      severity: 'high',
      meaning: 'The receive function crashed or timed out, so a delivery was not acknowledged.',
      metric: receive.lambda.metricErrors(),
      unit: 'errors',
    },
    {
      name: 'ReceiveThrottles',
      severity: 'high',
      meaning: 'Lambda throttled the receive function, so a delivery was not acknowledged.',
      metric: receive.lambda.metricThrottles(),
      unit: 'throttles',
    },
    {
      name: 'WorkErrors',
      // The message is still in the events queue, and its event is tried again when the lease has ended.
      severity: 'medium',
      meaning: 'The worker crashed or timed out during an attempt.',
      metric: work.lambda.metricErrors(),
      unit: 'errors',
    },
    {
      name: 'WorkThrottles',
      severity: 'medium',
      meaning: 'Lambda throttled the worker, so queued events are delayed.',
      metric: work.lambda.metricThrottles(),
      unit: 'throttles',
    },

    {
      name: 'OutboxStuck',
      severity: 'high',
      meaning: 'A message could not be sent to the outbox queue and is no longer retried.',
      // How many there are, told by each run of the sweep: a sum would count one message once a minute.
      metric: highest(METRICS.outboxStuck),
      unit: 'messages',
    },
    {
      name: 'OutboxOldest',
      severity: 'high',
      meaning: 'A message has been in the outbox for over 10 minutes, or the sweep is not running.',
      metric: highest(METRICS.outboxOldestMs),
      atLeast: OUTBOX_OLDEST_MS,
      unit: 'ms',
      firesWithoutData: true,
    },
    {
      name: 'DispatchIteratorAge',
      severity: 'medium',
      meaning: 'The dispatch function is over an hour behind the stream. The sweep is sending messages instead.',
      metric: dispatch.lambda.metric('IteratorAge', { statistic: Stats.MAXIMUM }),
      atLeast: ITERATOR_AGE_MS,
      unit: 'ms',
    },
    {
      name: 'OutboxDlq',
      severity: 'high',
      meaning: 'A consumer failed an outbox message, which is now in the dead-letter queue.',
      metric: queues.deadLetters.metricApproximateNumberOfMessagesVisible(),
      unit: 'messages',
    },
    {
      name: 'StreamFailures',
      severity: 'medium',
      meaning: 'Lambda abandoned a batch of the outbox stream. The sweep sends its messages.',
      metric: queues.streamFailures.metricApproximateNumberOfMessagesVisible(),
      unit: 'messages',
    },
    inFlight('EventsInFlight', events.events),
    ...(parts.consume === undefined ? [] : consumerAlarms(parts.consume, queues.outbox, total)),
    ...(deliveries === undefined
      ? []
      : [deliveriesDlq(deliveries.queues), inFlight('DeliveriesInFlight', deliveries.queues.deliveries)]),
    ...(reconciliation === undefined ? [] : [reconcileErrors(reconciliation.reconcile)]),
    ...(parts.history === undefined ? [] : [historyBacklog(parts.history), historyOverdue(highest)]),
    ...(usesSql(parts) ? [databaseUnavailable(total)] : []),
  ];
}

/** @see https://docs.aws.amazon.com/AWSSimpleQueueService/latest/SQSDeveloperGuide/quotas-queues.html */
const inFlight = (name: string, queue: IQueue): AlarmDefinition => ({
  name,
  severity: 'high',
  meaning: 'Many messages are waiting for a retry. At 120,000 in flight, SQS stops delivering from the queue.',
  metric: queue.metricApproximateNumberOfMessagesNotVisible(),
  atLeast: 80_000,
  unit: 'messages',
});

/** Messages can be retried for days, so the dead-letter queue's alarm would come too late. */
const consumerAlarms = (
  { lambda }: FunctionWithRole,
  queue: IQueue,
  total: OwnMetrics['total'],
): readonly AlarmDefinition[] => [
  {
    name: 'ConsumerFailed',
    severity: 'medium',
    meaning: 'A consumer attempt failed.',
    metric: total(METRICS.consumerFailed),
    unit: 'attempts',
  },
  {
    name: 'ConsumerErrors',
    severity: 'high',
    meaning: 'The consumer crashed, timed out or failed to start.',
    metric: lambda.metricErrors(),
    unit: 'errors',
  },
  inFlight('ConsumerInFlight', queue),
];

const deliveriesDlq = ({ deadLetters }: DeliveryQueues): AlarmDefinition => ({
  name: 'DeliveriesDlq',
  severity: 'high',
  meaning: 'An outbound webhook failed for about a day and is no longer retried.',
  metric: deadLetters.metricApproximateNumberOfMessagesVisible(),
  unit: 'messages',
});

const reconcileErrors = ({ lambda }: FunctionWithRole): AlarmDefinition => ({
  name: 'ReconcileErrors',
  severity: 'medium',
  meaning: 'Scheduled reconciliation failed, so a lost event could go unnoticed.',
  metric: lambda.metricErrors(),
  unit: 'errors',
});

const databaseUnavailable = (total: OwnMetrics['total']): AlarmDefinition => ({
  name: 'DatabaseUnavailable',
  severity: 'high',
  meaning:
    'PostgreSQL is unreachable or misconfigured. Events wait 24 hours or a longer retryFor, without using attempts.',
  metric: total(METRICS.databaseUnavailable),
  unit: 'attempts',
  // A failover usually ends within one period.
  periods: 2,
});

const historyBacklog = ({ queue }: EventHistory): AlarmDefinition => ({
  name: 'HistoryBacklog',
  severity: 'medium',
  meaning: 'History writes have been failing for 15 minutes. Events are still processed.',
  metric: queue.metricApproximateAgeOfOldestMessage(),
  atLeast: 900,
  unit: 'seconds',
});

const historyOverdue = (highest: OwnMetrics['highest']): AlarmDefinition => ({
  name: 'HistoryOverdue',
  severity: 'medium',
  meaning: 'The history cleanup is over a day behind, so payloads are kept beyond their retention.',
  metric: highest(METRICS.historyOverdueMs),
  atLeast: 86_400_000,
  unit: 'ms',
});
