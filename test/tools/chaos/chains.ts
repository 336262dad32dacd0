/** The chains of a proof run: which messages have a child, and where their consumer is killed. */
import { eventOfMessage, OUTBOX_SOURCE } from '../../../lambda/core/inbox/inbox-key.ts';
import type { Call, Fault } from '../../../packages/local/gateway/faults/fault.ts';
import { hasFailingConsumer } from './failing-consumer.ts';
import { keyOf, type Moment, momentOf } from './moment.ts';

/** The event ID suffix that makes the consumer emit a child for the event's message. */
const MARK = '-chain';

export const PARENT_TOPIC = 'receipt.requested';
export const CHILD_TOPIC = 'notice.requested';

export const withChain = (eventId: string): string => `${eventId}${MARK}`;

/** @param id An event's ID, or the ID or inbox key of one of its messages. */
export const hasChain = (id: string): boolean => id.includes(MARK);

type Stage = 'parent' | 'child';

interface ChainCrash {
  readonly name: string;
  readonly stage: Stage;
  readonly moment: Moment;
  readonly kind: 'kill-before' | 'kill-after';
}

/** Before and after each write of each stage. */
export const CHAIN_CRASHES: readonly ChainCrash[] = (['parent', 'child'] as const).flatMap((stage) =>
  (['claim', 'step', 'commit', 'release'] as const).flatMap((moment) =>
    (['before', 'after'] as const).map((when) => ({
      name: `${when} a ${stage}'s ${moment}`,
      stage,
      moment,
      kind: `kill-${when}` as const,
    })),
  ),
);

export interface ChainFaults {
  source(call: Call): Fault | undefined;
  /** The names of the points at which the consumer was killed. */
  readonly killedAt: ReadonlySet<string>;
}

/** Kills the consumer once at each point, and at most once in each chain, so that no message uses up its attempts. */
export function createChainFaults(): ChainFaults {
  const killedAt = new Set<string>();
  const spared = new Set<string>();
  return {
    killedAt,
    source(call) {
      const [key = '', moment] = [keyOf(call), momentOf(call)];
      const chain = eventOfMessage(key);
      if (call.functionKey !== 'consume' || !key.startsWith(OUTBOX_SOURCE) || !hasChain(key)) return undefined;
      // Only a consumer that fails releases its claim, so those chains are kept for that point.
      if (spared.has(chain) || hasFailingConsumer(key) !== (moment === 'release')) return undefined;
      const stage: Stage = key.endsWith('#1') ? 'parent' : 'child';
      const crash = CHAIN_CRASHES.find(
        (each) => each.stage === stage && each.moment === moment && !killedAt.has(each.name),
      );
      if (crash === undefined) return undefined;
      killedAt.add(crash.name);
      spared.add(chain);
      return { kind: crash.kind };
    },
  };
}
