import { SendMessageCommand, type SQSClient } from '@aws-sdk/client-sqs';
import { toAttribute, toMessageBody } from '../../../adapters/sqs/message-body.ts';
import { sizeOf, textAttributes } from '../../../adapters/sqs/send-batch.ts';
import { MAX_MESSAGE_BYTES } from '../../../contract.ts';
import { createCircuitBreaker } from '../../../core/circuit-breaker.ts';
import type { Clock } from '../../../core/ports.ts';
import type { Publication, PublishResult, Targets } from '../../../core/publication.ts';
import { publishedGroupOf } from '../../../core/queue/fifo-group.ts';
import { between, seconds } from '../../../core/time.ts';
import type { TargetsConfig } from '../../../environment.ts';
import type { Buses } from './buses.ts';
import { failureOf, tooLarge } from './send-failure.ts';

type Sqs = Pick<SQSClient, 'send'>;

const UNKNOWN: PublishResult = { kind: 'failed', reason: "it is not in the construct's targets prop" };

/** A failure that takes this long is a timeout. The shortest is two attempts to connect, of 700 ms each. */
const SLOW_FAILURE = /* @__PURE__ */ seconds(1);

/** How long a target is skipped after a timeout, so that each event of a batch does not wait for its own. */
const SKIP = /* @__PURE__ */ seconds(10);

/** @param buses Absent if no target is a bus. */
export function createTargets(
  config: TargetsConfig,
  sqs: Sqs,
  buses: Buses | undefined,
  clock: Pick<Clock, 'now'>,
): Targets {
  const targets = new Map(
    Object.entries(config).map(([name, target]) => [name, { ...target, breaker: createCircuitBreaker<string>(SKIP) }]),
  );
  return {
    async send(name, publication, signal) {
      const target = targets.get(name);
      if (target === undefined) return UNKNOWN;
      const startedAt = clock.now();
      const skip = target.breaker.check(startedAt);
      if (skip !== undefined)
        return { kind: 'failed', reason: `not sent, because a recent request timed out (${skip.cause})` };
      const result = await ('queue' in target
        ? sendToQueue(sqs, target.queue, publication, signal)
        : (buses?.send(target.bus, publication, signal) ?? UNKNOWN));
      const isRetried = result.kind === 'failed' || result.kind === 'unanswered';
      if (isRetried && between(startedAt, clock.now()) >= SLOW_FAILURE) target.breaker.trip(clock.now(), result.reason);
      return result;
    },
    async checkBus(name) {
      const target = targets.get(name);
      return target !== undefined && 'bus' in target ? buses?.check(target.bus) : undefined;
    },
  };
}

/**
 * The errors that blame the message itself. `InvalidParameterValue` means that it exceeds the queue's own
 * `MaximumMessageSize`.
 */
const PERMANENT = ['InvalidMessageContents', 'InvalidParameterValue', 'InvalidParameterValueException'];

async function sendToQueue(
  sqs: Sqs,
  url: string,
  { key, source, tenant, type, eventId, body, group }: Publication,
  abortSignal: AbortSignal,
): Promise<PublishResult> {
  const message = {
    QueueUrl: url,
    MessageBody: toMessageBody(body),
    MessageAttributes: textAttributes({
      id: key,
      source,
      tenant,
      type: toAttribute(type),
      eventId: toAttribute(eventId),
    }),
    ...(url.endsWith('.fifo') && { MessageDeduplicationId: key, MessageGroupId: publishedGroupOf(group(), tenant) }),
  };
  const bytes = sizeOf(message);
  if (bytes > MAX_MESSAGE_BYTES) return tooLarge(bytes, MAX_MESSAGE_BYTES);
  try {
    const { MessageId: id } = await sqs.send(new SendMessageCommand(message), { abortSignal });
    return id ? { kind: 'accepted', id } : { kind: 'failed', reason: 'the response does not confirm the message' };
  } catch (error) {
    return failureOf(error, PERMANENT);
  }
}
