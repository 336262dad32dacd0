/**
 * A disruption in a soak round: a function is killed, a poller stops in the middle of a batch, or DynamoDB restarts.
 * The queues always stay available.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { assertNever } from '../../../lambda/core/assert-never.ts';
import type { LocalAws } from '../../../packages/local/emulator/local-aws.ts';
import type { Chance } from '../../support/chance.ts';

export type Disruption =
  | { readonly kind: 'kill'; readonly functionKey: string }
  | { readonly kind: 'poller'; readonly functionKey: string }
  | { readonly kind: 'dynamodb' };

/** Each disruption happens once per round, in a seeded order. */
const DISRUPTIONS: readonly Disruption[] = [
  { kind: 'kill', functionKey: 'receive' },
  { kind: 'kill', functionKey: 'work' },
  { kind: 'kill', functionKey: 'dispatch' },
  { kind: 'kill', functionKey: 'consume' },
  { kind: 'poller', functionKey: 'work' },
  { kind: 'poller', functionKey: 'dispatch' },
  { kind: 'poller', functionKey: 'consume' },
  { kind: 'dynamodb' },
];

/** The longest gap between two disruptions, and the longest pause of a poller. */
const MAX_LULL_MS = 250;
const MAX_ABSENCE_MS = 600;

export interface PlannedDisruption {
  readonly disruption: Disruption;
  readonly afterMs: number;
  /** How long a poller stays paused. */
  readonly forMs: number;
}

export const planDisruptions = (chance: Chance): readonly PlannedDisruption[] =>
  chance.shuffle(DISRUPTIONS, 'blows').map((disruption, n) => ({
    disruption,
    afterMs: chance.between(0, MAX_LULL_MS, 'lull', n),
    forMs: chance.between(0, MAX_ABSENCE_MS, 'absence', n),
  }));

/** Applies a disruption, and resolves when the affected component is available again. */
export async function disrupt(aws: LocalAws, { disruption, afterMs, forMs }: PlannedDisruption): Promise<void> {
  await sleep(afterMs);
  switch (disruption.kind) {
    case 'kill':
      await aws.killInstances(disruption.functionKey);
      return;
    case 'poller': {
      const paused = aws.mappings.pause(disruption.functionKey);
      await aws.killInstances(disruption.functionKey);
      await paused;
      await sleep(forMs);
      aws.mappings.resume(disruption.functionKey);
      return;
    }
    case 'dynamodb': {
      // A message received during the outage is postponed by seconds or minutes. Pause the pollers, so that the outage
      // affects only the messages in flight and those that the work function receives during `forMs`.
      const restarted = aws.restartDynamoDb();
      const consumePaused = aws.mappings.pause('consume');
      await sleep(forMs);
      await Promise.all([restarted, consumePaused, aws.mappings.pause('work')]);
      aws.mappings.resume('consume');
      aws.mappings.resume('work');
      return;
    }
    default:
      return assertNever(disruption);
  }
}
