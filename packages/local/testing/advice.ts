/** The advice that follows a failing schedule of `testSchedules`. It depends on the schedule's fault. */
import { OUTBOX_SOURCE, sourceOfMessage } from '../../../lambda/core/inbox/inbox-key.ts';
import { type Fault, failsCall, isAboutCall, repeatsStep } from './fault.ts';

const SEE_GUIDE = 'See node_modules/oncehook/docs/guides/handlers.md#remote-calls';

const STEP_ADVICE =
  "\n\nA crash at that point runs the step again. If the API accepts an idempotency key, pass the step's key. If you can look up the call's effect, use alreadyDone in a consumer. If the API offers neither, or a repeat changes nothing, let check accept the repeat.";

/** It names both kinds of call, because a schedule does not show what a step does. */
const ORDER_ADVICE = `\n\norder guards only the commit, not the calls before it, and an idempotency key does not order calls. Emit a message, and make the call in a consumer. If the call copies state to an API, make it directly, outside a step, and add serialize to its topic. ${SEE_GUIDE}`;

const HELD_MESSAGE_ADVICE = `\n\nMessages can run at the same time, and in any order. If they change the same thing, give their topics the same serialize key, and read the current state in the consumer instead of taking it from the payload. If you rely on their order, give them the same group, and set outboxFifo, both in your stack and in testReceiver. ${SEE_GUIDE}`;

const HELD_EVENT_ADVICE = `\n\nEvents can run at the same time. If the handler stores what it reads from an API, add serialize to its rule. If a call has an effect, emit a message, and make the call in its consumer, with serialize on the topic if it copies state. ${SEE_GUIDE}`;

const EXPECTED_FAILURE = 'If the handler parks or repeats the call on purpose, let check accept that.';

const FAILED_CALL_ADVICE = `\n\nThrow if a call fails, so that it is retried. fetch does not throw for an error status, so check response.ok. A retry skips the steps that have returned, and may run after later events. ${EXPECTED_FAILURE}`;

const LOST_RESPONSE_ADVICE = `\n\nA call that fails may still have acted. Throw, and make the retry safe: pass the step's key as an idempotency key, or look up the call's effect with alreadyDone. Without a key, do not retry inside the step, and switch off your client's retries. If the step sends a value that you read, read that value in an earlier step. ${EXPECTED_FAILURE}`;

const RETRY_ADVICE = `\n\nA retry repeats each direct call, and reuses the result of each finished step, even after later events. If a call has an effect, make it in a consumer. Put it in a step, unless it copies state or a later event can cancel it. To copy state, read the state outside a step, so that a retry reads it again. ${SEE_GUIDE}`;

/**
 * Returns the paragraphs of advice, each of which starts with a blank line.
 *
 * @param ordersSteps Whether a handler with `order` ran a step, in a test of several events.
 * @param reached The faults that were possible in the schedule. They show which handlers have calls or steps.
 */
export function adviceFor(fault: Fault | undefined, ordersSteps: boolean, reached: readonly Fault[]): string {
  if (fault === undefined) return '';
  const order = ordersSteps ? ORDER_ADVICE : '';
  if (repeatsStep(fault)) return `${order}${STEP_ADVICE}`;
  if (failsCall(fault)) return `${order}${fault.point === 'before-call' ? FAILED_CALL_ADVICE : LOST_RESPONSE_ADVICE}`;
  const hasCalls = reached.some((each) => each.key === fault.key && (failsCall(each) || repeatsStep(each)));
  if (fault.action === 'crash' && fault.point === 'before-commit' && hasCalls) return order || RETRY_ADVICE;
  if (!isAboutCall(fault)) return order;
  if (sourceOfMessage(fault.key) === OUTBOX_SOURCE) return `${order}${HELD_MESSAGE_ADVICE}`;
  return ordersSteps ? order : HELD_EVENT_ADVICE;
}
