/** Traces a commit that DynamoDB found invalid to the call of `work.write` that caused it. */

import type { InboundEvent } from '../../core/event.ts';
import { describeFailure, MAX_ERROR_CHARACTERS, type MapStack } from '../../core/failure.ts';
import type { EncodedWrite } from '../../core/inbox/commit-request.ts';
import type { Telemetry } from '../../core/ports.ts';
import { callOf, type KeysOf, keyNamesIn, tableName } from './writes.ts';

interface RejectionDeps {
  readonly keysOf: KeysOf;
  readonly telemetry: Pick<Telemetry, 'warn'>;
  readonly mapStack?: MapStack | undefined;
}

/** DynamoDB's reason. `index` is the position of the rejected write, if the response gave one. */
interface Rejection {
  readonly message: string;
  readonly index?: number | undefined;
}

/**
 * Builds the error of a rejected commit. It names the write and has the stack of its call, or else it lists the writes
 * that may be the cause. It shows the types of a key's attributes, but no values.
 */
export function rejectedCommit(
  { keysOf, telemetry, mapStack }: RejectionDeps,
  { source, eventId }: InboundEvent,
  writes: readonly EncodedWrite[],
  rejection: Rejection,
): Error {
  const fail = (message: string): Error => Object.assign(new Error(message), { name: 'CommitFailed' });
  const candidates = candidatesOf(writes, rejection, keysOf);
  // Writes from one line, as in a loop, count as one.
  const calls = new Set(
    candidates.map((write) => {
      const { location } = describeFailure(callOf(write), mapStack);
      const line = location === undefined ? '' : ` at ${location.replace(/^.*[/\\]/, '')}`;
      return `${write.operation} on ${write.table}${line}`;
    }),
  );
  const [write] = candidates;
  if (write === undefined) return fail(rejection.message);
  if (calls.size === 1) {
    const key = candidates.length === 1 ? describeKey(write, keysOf) : '';
    const error = fail(`${write.operation} on ${write.table}${key}: ${rejection.message}`);
    error.stack = callOf(write)?.stack?.replace(/^.*/, () => `${error.name}: ${error.message}`) ?? '';
    return error;
  }
  const list = [...calls].join('; ');
  const error = fail(`${rejection.message}. Candidates: ${list}`);
  if (error.message.length > MAX_ERROR_CHARACTERS)
    telemetry.warn('DynamoDB rejected one of these writes', { source, eventId, writes: list });
  // A location would point to a line that may be innocent.
  error.stack = '';
  return error;
}

function candidatesOf(
  writes: readonly EncodedWrite[],
  { message, index }: Rejection,
  keysOf: KeysOf,
): readonly EncodedWrite[] {
  if (index !== undefined) return writes.filter((_write, n) => n === index);
  const [, expression] = /^Invalid (\w+Expression):/.exec(message) ?? [];
  const likely = writes.filter((write) =>
    expression === undefined
      ? /key element|for key|Missing the key/.test(message) && hasInvalidKey(write, keysOf)
      : write.input[expression] !== undefined,
  );
  return likely.length > 0 ? likely : writes;
}

/** Whether a key attribute is missing, is not in the table's key, or has a type that no key can have. */
function hasInvalidKey(write: EncodedWrite, keysOf: KeysOf): boolean {
  const given = keyNamesIn(write, keysOf) ?? [];
  const known = keysOf(tableName(write.table)) ?? given;
  const isUsable = (name: string): boolean => ['S', 'N', 'B'].includes(typeOf(write, name));
  return given.length !== known.length || !known.every(isUsable);
}

const typeOf = ({ attributes }: EncodedWrite, name: string): string =>
  Object.keys(attributes[name] ?? {})[0] ?? 'missing';

function describeKey(write: EncodedWrite, keysOf: KeysOf): string {
  const attributes = keyNamesIn(write, keysOf)?.map((name) => `${name}: ${typeOf(write, name)}`);
  return attributes === undefined ? '' : ` (key ${attributes.join(', ')})`;
}
