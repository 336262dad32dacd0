/**
 * Emulates Lambda's recursive loop detection. An invocation's trace header counts how often each function has run in
 * the chain so far. The SDK attaches the header to outgoing messages, SQS stores it, and the invocation triggered by
 * such a message increments the count.
 *
 * @see https://docs.aws.amazon.com/lambda/latest/dg/invocation-recursion.html
 */

/** The number of invocations after which Lambda stops a loop. AWS documents it as "approximately 16". */
export const MAX_ROUNDS = 16;

export interface Round {
  /** How many times the function has run in this chain, including this invocation. */
  readonly round: number;
  /** The trace header of the invocation. */
  readonly trace: string;
}

/** @param traces the trace headers of a batch's messages. The longest chain is continued. */
export function nextRound(functionKey: string, traces: readonly (string | undefined)[]): Round {
  const lineages = traces.map(
    (trace = '') => new Map([...trace.matchAll(LINEAGE_ENTRY)].map(([, key = '', n]) => [key, n])),
  );
  const [longest = new Map()] = lineages.toSorted((a, b) => roundsIn(b, functionKey) - roundsIn(a, functionKey));
  const round = roundsIn(longest, functionKey) + 1;
  const lineage = [...longest.set(functionKey, String(round))].map(([key, rounds]) => `1:${key}:${rounds}`);
  return { round, trace: `Lineage=${lineage.join('|')}` };
}

/**
 * Matches one entry of the trace header's `Lineage` field: a function and its invocation count. AWS identifies the
 * function by a hash, and the emulator by its key.
 */
const LINEAGE_ENTRY = /1:([^:|]+):(\d+)/g;

const roundsIn = (lineage: ReadonlyMap<string, string | undefined>, functionKey: string): number =>
  Number(lineage.get(functionKey) ?? 0);
