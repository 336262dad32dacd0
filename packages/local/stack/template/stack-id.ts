import { createHash } from 'node:crypto';
import type { StackLocation } from './physical-names.ts';

/**
 * AWS generates a new UUID for every stack, and the names of its queues include it. Locally it depends on the stack's
 * name, so that a stack finds its own messages in a `--data` folder, and no other stack's. It is therefore stored data.
 */
const uuidOf = (stackName: string): string =>
  `00000000-0000-4000-8000-${createHash('sha256').update(stackName).digest('hex').slice(0, 12)}`;

/** The ARN of a stack of this name. */
export const stackIdOf = (stackName: string, { region, accountId }: StackLocation): string =>
  `arn:aws:cloudformation:${region}:${accountId}:stack/${stackName}/${uuidOf(stackName)}`;
