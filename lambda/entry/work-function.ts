import type { SQSClient } from '@aws-sdk/client-sqs';
import { createDeadLetters, createEventsQueue } from '../adapters/sqs/events-queue.ts';
import { createMessageVisibility } from '../adapters/sqs/message-visibility.ts';
import type { Sources } from '../authoring/define-sources.ts';
import type { BodyStore, Telemetry } from '../core/ports.ts';
import type { Environment } from '../environment.ts';
import { createOpenEnvelope } from '../work/open-envelope.ts';
import { readMessages } from '../work/read-messages.ts';
import { createWork } from '../work/work.ts';
import { type BatchResponse, workThrough } from '../work/work-through.ts';
import { type ApplyParts, createApply } from './apply.ts';
import type { Serve } from './serve.ts';

export interface WorkParts extends ApplyParts {
  readonly sources: Sources;
  readonly telemetry: Telemetry;
  readonly sqs: Pick<SQSClient, 'send'>;
  readonly bodies: BodyStore;
}

/** The events queue's messages, each to its end. */
export function createWorkFunction(config: Environment<'work'>, parts: WorkParts): Serve<BatchResponse> {
  const { sources, telemetry, clock, chance, sqs } = parts;
  const work = createWork({
    sources,
    telemetry,
    clock,
    chance,
    retryAfterSeconds: config.retryAfterSeconds,
    events: createEventsQueue(sqs, config.eventsQueueUrl),
    deadLetters: createDeadLetters(sqs, config.eventsDlqUrl),
    open: createOpenEnvelope(parts.bodies),
    visibility: createMessageVisibility(sqs, config.eventsQueueUrl, telemetry),
    // Nobody waits for the answer, and a message comes again by itself.
    processEvent: createApply({ ...config, joinMs: 0 }, parts),
  });
  return (event, invocation) => workThrough(readMessages(event), (message) => work(message, invocation));
}
