import type { Sent } from './aws-stub.ts';
import { inputsLike } from './events.ts';
import { invoicePaid } from './invoice.ts';

/** The implementations that the benchmark compares. */
export const SIDES = ['oncehook', 'powertools', 'checkThenAct', 'bare'] as const;
export type SideName = (typeof SIDES)[number];

/** @param like The requests that Oncehook sent for one event. The `bare` side sends copies of them. */
export const eventsFor = (
  name: SideName | 'byDefault' | 'withEffects' | 'powertoolsSecret',
  count: number,
  like: readonly Sent[],
): object[] => Array.from({ length: count }, () => (name === 'bare' ? inputsLike(like) : invoicePaid()));

/** Returns the order of the sides for a round. It is reversed in alternate rounds. */
export const inTurn = (round: number): readonly SideName[] => (round % 2 === 0 ? SIDES : SIDES.toReversed());

/** Defines the ratio of each side to the `bare` side, for each kind of measurement. */
export const toBare = <Kind extends string>(kinds: readonly Kind[]) =>
  Object.fromEntries(
    kinds.flatMap((kind) => SIDES.map((name) => [`${name} ${kind}`, [`${name} ${kind}`, `bare ${kind}`] as const])),
  ) as Record<`${SideName} ${Kind}`, readonly [`${SideName} ${Kind}`, `bare ${Kind}`]>;

/** Defines the ratio of each of Oncehook's programs to Powertools, for each kind of measurement. These have budgets. */
export const toPowertools = <Kind extends string, Name extends string, Peer extends string = 'powertools'>(
  kinds: readonly Kind[],
  names: readonly Name[],
  peer?: Peer,
) =>
  Object.fromEntries(
    kinds.flatMap((kind) =>
      names.map((name) => [
        `${name} ${kind} ÷ Powertools`,
        [`${name} ${kind}`, `${peer ?? 'powertools'} ${kind}`] as const,
      ]),
    ),
  ) as Record<`${Name} ${Kind} ÷ Powertools`, readonly [`${Name} ${Kind}`, `${NoInfer<Peer>} ${Kind}`]>;
