/**
 * Measures a command by its requests and rounds, which unlike seconds are the same on every machine. A round is one wait
 * for the network: the fakes of DynamoDB, S3 and SQS respond only when the command can send nothing more.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import { setImmediate } from 'node:timers/promises';

interface Network {
  /** The names of each round's requests. */
  readonly rounds: string[][];
  endOfRound?: Promise<void> | undefined;
}

const networks = new AsyncLocalStorage<Network>();

/** Runs `work`, and counts its requests. One that the test holds with `wait` does not count. */
export async function countRounds<Result>(work: () => Promise<Result>) {
  const rounds: string[][] = [];
  const result = await networks.run({ rounds }, work);
  return {
    result,
    rounds: rounds.length,
    /** The name of each request, such as `GetItemCommand` or `GetObject`. */
    requests: rounds.flat(),
    mostAtOnce: Math.max(0, ...rounds.map(({ length }) => length)),
  };
}

/** Delays a fake's response until the end of the round. Outside `countRounds`, it does nothing. */
export function inRound<Response>(name: string, response: Promise<Response>): Promise<Response> {
  const network = networks.getStore();
  if (network === undefined) return response;
  if (network.endOfRound === undefined) network.rounds.push([]);
  network.rounds.at(-1)?.push(name);
  network.endOfRound ??= setImmediate().then(() => {
    network.endOfRound = undefined;
  });
  const { endOfRound } = network;
  return response.finally(() => endOfRound);
}
