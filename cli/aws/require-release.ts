import { UserError } from '../../lambda/core/user-error.ts';
import { type Outputs, PARTS } from './resources.ts';

/**
 * The CLI's one check that it can operate a stack. An older worker would misread or ignore what the commands write.
 *
 * @throws UserError if the receiver is from before 0.24.0, which added the bucket of parked work.
 */
export function requireRelease(stack: string, outputs: Outputs, receiver: string): void {
  const has = (part: keyof typeof PARTS): boolean => `${receiver}${PARTS[part][0]}` in outputs;
  if (!has('inboxTable') || has('parkedBucket')) return;
  throw new UserError(
    `Stack "${stack}" is too old for this CLI. Upgrade it to Oncehook 0.24.0, and then to each later release in turn, as CHANGELOG.md describes in Oncehook's commit ea86d8d1. Until then, use the CLI of the stack's own release. Nothing was changed.`,
  );
}
