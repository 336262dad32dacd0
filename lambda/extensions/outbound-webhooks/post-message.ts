import type { SecretResult } from '../../adapters/secrets/signing-secrets.ts';
import { MAX_RECEIVES } from '../../contract.ts';
import type { CircuitBreaker } from '../../core/circuit-breaker.ts';
import { secretNameOf } from '../../core/outbox/target.ts';
import { isDelivered } from '../../core/ports.ts';
import type { MessageOutcome, QueueMessage } from '../../core/queue/queue-message.ts';
import { between, type DurationMs } from '../../core/time.ts';
import type { AddressedMessage } from './adapters/deliveries-queue.ts';
import type { DeliverDeps } from './deps.ts';
import { readRetryAfter, waitBeforeNext } from './next-attempt.ts';
import { isSigningSecret, signRequest } from './sign-request.ts';

/**
 * Posts a message to its target, unless it cannot be signed. Every status except 2xx is retried with backoff, for about a day.
 *
 * @param breaker The target's breaker. A message's last receive ignores it, so none is dead-lettered without a request.
 */
export async function postMessage(
  deps: DeliverDeps,
  message: AddressedMessage,
  received: QueueMessage,
  signal: AbortSignal,
  breaker: CircuitBreaker<string> | undefined,
): Promise<MessageOutcome> {
  const { clock, telemetry } = deps;
  const { id, topic, target: name } = message;
  const keep = async (asked?: DurationMs): Promise<MessageOutcome> => {
    await deps.visibility.hide(received, waitBeforeNext(received.receives, asked, deps.chance.random()));
    return 'keep';
  };

  const target = deps.targets.find((known) => known.name === name);
  if (target === undefined) {
    telemetry.warn('a message is for a target that is no longer in the settings', { messageId: id, target: name });
    return keep();
  }
  const skip = received.receives < MAX_RECEIVES.deliveries ? breaker?.check(clock.now()) : undefined;
  if (skip !== undefined) {
    telemetry.warn('delivery postponed: the target did not respond to a recent request', {
      messageId: id,
      target: name,
      reason: skip.cause,
    });
    return keep(skip.remaining);
  }
  const signing = usable(await secretsOf(deps, name));
  if (signing.kind === 'none') {
    telemetry.warn('delivery postponed: the message cannot be signed', {
      messageId: id,
      target: name,
      reason: signing.reason,
    });
    return keep();
  }

  const begun = clock.now();
  const body = new TextEncoder().encode(message.payload);
  const headers = signRequest(id, body, signing.secrets, begun);
  const result = await deps.post({ url: target.url, headers, body, timeout: target.timeout, signal });
  const now = clock.now();
  telemetry.attempted({
    messageId: id,
    topic,
    target: name,
    attempt: received.receives,
    result,
    duration: between(begun, now),
  });
  if (result.kind === 'no-answer') breaker?.trip(now, result.reason);
  if (isDelivered(result)) return 'done';
  return keep(result.kind === 'answered' ? readRetryAfter(result.retryAfter, now) : undefined);
}

/** Reads a target's secrets, and refreshes the cache if it has none: the secret may have just been set. */
async function secretsOf({ secrets }: DeliverDeps, target: string): Promise<SecretResult> {
  const name = secretNameOf(target);
  const known = await secrets.secretsOf(name, 'start');
  return known.kind === 'found' ? known : secrets.secretsOf(name, 'mismatch');
}

/**
 * One invalid secret stops signing. If it were skipped, a target that knows only that secret would reject every
 * request, with no visible cause.
 */
function usable(result: SecretResult): SecretResult {
  if (result.kind === 'none' || result.secrets.every(isSigningSecret)) return result;
  return { kind: 'none', reason: 'a secret is not in the format whsec_<base64>' };
}
