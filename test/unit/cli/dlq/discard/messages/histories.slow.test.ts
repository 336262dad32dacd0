import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { OperatorInbox } from '../../../../../../cli/aws/operator-inbox.ts';
import { COPIES, DISCARDS, type History, type Mailer, OTHERS, PARKS, REDRIVES, runHistory } from './discard-model.ts';

const SEED = 13;

const anyActions = (maxLength: number) =>
  fc.array(fc.oneof(...[PARKS, COPIES, REDRIVES, DISCARDS, OTHERS].map((kind) => fc.constantFrom(...kind))), {
    maxLength,
  });

/** Each history parks the message, adds a copy and discards something, because nothing else can break a rule. */
const HISTORIES: readonly History[] = await fc.sample(
  fc.record({
    isFifo: fc.boolean(),
    hasSteps: fc.boolean(),
    isOld: fc.boolean(),
    actions: fc
      .tuple(
        fc.constantFrom(...PARKS),
        fc.constantFrom(...COPIES, 'correct'),
        fc.constantFrom(...PARKS, ...OTHERS),
        anyActions(3),
        fc.constantFrom(...DISCARDS, 'discard by first reason', 'discard by first reason'),
        anyActions(3),
      )
      .map((parts) => ['fail' as const, ...parts.flat()]),
  }),
  { seed: SEED, numRuns: 120 },
);

async function firstViolation(plant?: (m: Mailer) => void): Promise<string | undefined> {
  for (const history of HISTORIES) {
    const violations = await runHistory(history, plant);
    if (violations.length > 0) return `${violations.join('; ')}: ${JSON.stringify(history)}`;
  }
  return undefined;
}

it(`no message runs after its discard, and no other is lost (seed ${SEED})`, async () => {
  expect(await firstViolation()).toBeUndefined();
});

it('keeps the last correction, although an earlier one is failing and the wrong message has two dead letters', async () => {
  const actions = ['copy the last', 'reject', 'correct', 'correct', 'fail', 'discard by first reason'] as const;

  expect(await runHistory({ isFifo: true, hasSteps: true, isOld: false, actions })).toEqual([]);
});

const writesNothing = async () => ({ isChanged: true, found: 'parked' as const });

it.each<[string, RegExp, (inbox: OperatorInbox) => Partial<OperatorInbox>]>([
  ['marks no row', /after its discard/, ({ messages }) => ({ messages: { ...messages, discard: writesNothing } })],
  [
    'leaves the copies that a correction has replaced',
    /after its discard/,
    ({ messages }) => ({ messages: { ...messages, discardReplaced: writesNothing } }),
  ],
  [
    'ignores replays',
    /was lost/,
    ({ read }) => ({
      read: (key) => read(key).then((found) => found && { ...found, row: { ...found.row, emissions: undefined } }),
    }),
  ],
])('the model rejects a discard that %s', async (_fault, violation, damage) => {
  const plant = ({ deployment }: Mailer): void => {
    const { inbox } = deployment;
    deployment.inbox = async () => inbox().then((real) => ({ ...real, ...damage(real) }));
  };

  expect(await firstViolation(plant)).toMatch(violation);
});
