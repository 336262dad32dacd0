import { createHash } from 'node:crypto';
import { Aws, Fn, Stack } from 'aws-cdk-lib';
import type { Construct } from 'constructs';

/** Of a queue. @see https://docs.aws.amazon.com/AWSSimpleQueueService/latest/APIReference/API_CreateQueue.html */
const MAX_NAME = 80;

/** The end of a stack's id, a UUID. */
const ID_LENGTH = 36;

/** Fits beside it and the longest `what` there is, `deliveries` with `.fifo` and the hyphens. */
const MAX_OWN_PART = 27;

/** @see https://docs.aws.amazon.com/AWSCloudFormation/latest/APIReference/API_CreateStack.html */
const MAX_STACK_NAME = 128;

/**
 * What tells a receiver from others of its stack: its place in it, of letters and digits. Like in CDK's logical ids
 * `Default` counts for nothing.
 */
export const ownPartOf = (receiver: Construct): string =>
  receiver.node.scopes
    .slice(Stack.of(receiver).node.scopes.length)
    .map(({ node }) => (node.id === 'Default' ? '' : node.id.replaceAll(/[^A-Za-z0-9]/g, '')))
    .join('');

/**
 * A name for what cannot be left to CloudFormation. The end of the stack's id is another one for each stack that is ever
 * made, so what outlives its stack is in nobody's way.
 *
 * @param ownPart what tells the receiver from others of its stack.
 */
export function uniqueName(scope: Construct, ownPart: string, what: string, ending = ''): string {
  const rest = `-${what}-${ending}`.length + ID_LENGTH;
  const begin =
    ownPart === '' && lengthOfStackName(scope) <= MAX_NAME - rest
      ? Aws.STACK_NAME
      : shorten(ownPart || knownStackName(scope), MAX_OWN_PART);
  return `${begin}-${what}-${Fn.select(2, Fn.split('/', Aws.STACK_ID))}${ending}`;
}

/** Of the own part, what fits into so many characters together with the stack's name. */
export const besideStackName = (scope: Construct, ownPart: string, max: number): string =>
  shorten(ownPart, max - lengthOfStackName(scope));

/** That of its stack, or where this is nested, and named by the deploy alone, of the one around it. */
export function knownStackName(scope: Construct): string {
  const { nestedStackParent, stackName } = Stack.of(scope);
  return nestedStackParent === undefined ? stackName : knownStackName(nestedStackParent);
}

const lengthOfStackName = (scope: Construct): number =>
  Stack.of(scope).nested ? MAX_STACK_NAME : knownStackName(scope).length;

/** What is too long ends in a hash, so that two that begin alike do not meet. */
export const shorten = (text: string, max: number): string =>
  text.length <= max ? text : `${text.slice(0, max - 8)}${createHash('sha256').update(text).digest('hex').slice(0, 8)}`;
