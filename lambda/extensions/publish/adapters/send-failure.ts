import { denialIn } from '../../../core/errors.ts';
import { summarise } from '../../../core/failure.ts';
import type { PublishResult } from '../../../core/publication.ts';
import { fieldsOf } from '../../../core/unknown-value.ts';

type Failure = Exclude<PublishResult, { kind: 'accepted' }>;

/**
 * Classifies an error of the SDK. Missing permissions, a deleted queue and a disabled KMS key are retried, because an
 * operator can fix them within the retry period.
 *
 * @param permanent The error names that blame the message itself.
 */
export function failureOf(error: unknown, permanent: readonly string[]): Failure {
  const { name, message } = summarise(error);
  const reason = `${name}: ${denialIn(error) ?? message}`;
  if (permanent.includes(name)) return { kind: 'refused', reason };
  const { $fault } = fieldsOf(error);
  return { kind: $fault === undefined ? 'unanswered' : 'failed', reason };
}

export const tooLarge = (bytes: number, most: number): Failure => ({
  kind: 'refused',
  reason: `the message has ${bytes} bytes, but at most ${most} fit. Publish fewer fields with the body option`,
});
