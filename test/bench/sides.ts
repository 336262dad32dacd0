import type { Sent } from './aws-stub.ts';
import { inputsLike, slip } from './events.ts';

/** What is measured beside each other. */
export const SIDES = ['oncehook', 'powertools', 'checkThenAct', 'bare'] as const;
export type SideName = (typeof SIDES)[number];

/** @param like What Oncehook sent for one: the bare side is handed the same. */
export const eventsFor = (name: SideName, count: number, like: readonly Sent[]): object[] =>
  Array.from({ length: count }, () => (name === 'bare' ? inputsLike(like) : slip()));

/** Every second round begins at the other end. */
export const inTurn = (round: number): readonly SideName[] => (round % 2 === 0 ? SIDES : SIDES.toReversed());

/** Names of the ratios of each side to the bare calls, for each kind of figure. */
export const toBare = <Kind extends string>(kinds: readonly Kind[]) =>
  Object.fromEntries(
    kinds.flatMap((kind) => SIDES.map((name) => [`${name} ${kind}`, [`${name} ${kind}`, `bare ${kind}`] as const])),
  ) as Record<`${SideName} ${Kind}`, readonly [`${SideName} ${Kind}`, `bare ${Kind}`]>;
