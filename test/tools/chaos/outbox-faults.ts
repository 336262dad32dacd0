/**
 * Faults injected between an outbox row and its consumer during a proof run. Batches differ between runs, so dispatch
 * and sweep faults are chosen by call number. Only consumer faults are chosen by message.
 */
import { inboxKey, OUTBOX_SOURCE, outboxId } from '../../../lambda/core/inbox/inbox-key.ts';
import type { Call, Fault, FaultSource } from '../../../packages/local/gateway/faults/fault.ts';
import type { MappingMoment } from '../../../packages/local/mappings/mapping-faults.ts';
import type { Chance } from '../../support/chance.ts';
import { hasChain } from './chains.ts';
import { createDeck } from './deck.ts';
import { entriesOf, keyOf, momentOf } from './moment.ts';
import type { PlannedEvent } from './plan.ts';
import { randomFault } from './random-fault.ts';

export interface OutboxFaults {
  readonly source: FaultSource;
  /** Whether to inject a fault into an operation of an event source mapping. */
  readonly troubles: (moment: MappingMoment) => boolean;
}

type SendCard = 'kill-before' | 'kill-after' | 'partial' | 'unanswered' | 'refuse' | 'drop-response' | 'none';
const SENDS: readonly SendCard[] = [
  'kill-before',
  'kill-after',
  'partial',
  'partial',
  'unanswered',
  'refuse',
  'drop-response',
  ...Array.from({ length: 13 }, () => 'none' as const),
];

type RemoveCard = 'kill-before' | 'throttle' | 'drop-response' | 'none';
const REMOVES: readonly RemoveCard[] = [
  'kill-before',
  'throttle',
  'drop-response',
  ...Array.from({ length: 57 }, () => 'none' as const),
];

/** The consumer is killed, before or after its commit, for one in this many events. Chains have their own kills. */
const CONSUMER_KILLED_EVERY = 25;

const REPEATED_BATCHES = 0.1;
const FAILED_READS = 0.02;
const FAILED_DELETES = 0.1;
/**
 * Only early deletes fail. An undeleted message reappears after its visibility timeout, which would delay the end of
 * the run.
 */
const DELETES_THAT_MAY_FAIL = 100;

export function createOutboxFaults(events: readonly PlannedEvent[], chance: Chance): OutboxFaults {
  const nextSend = createDeck(chance, 'sends', SENDS);
  const nextRemove = createDeck(chance, 'removes', REMOVES);
  const messages = events
    .filter(({ id }) => !hasChain(id))
    .map(({ source, id }) => inboxKey(OUTBOX_SOURCE, outboxId(inboxKey(source, id), 1)));
  const killed = new Map(
    chance
      .shuffle(messages, 'consumers')
      .slice(0, Math.ceil(messages.length / CONSUMER_KILLED_EVERY))
      .map((key, n): [string, Fault] => [key, { kind: n % 2 === 0 ? 'kill-after' : 'kill-before' }]),
  );
  const met = new Set<string>();

  function sendFault({ input }: Call): Fault | undefined {
    const last = entriesOf(input).length - 1;
    const card = nextSend() ?? 'none';
    switch (card) {
      case 'none':
        return undefined;
      case 'partial':
        return { kind: 'partial', failed: last === 0 ? [0] : [0, last] };
      case 'unanswered':
        return { kind: 'partial', failed: [], unanswered: [last] };
      case 'refuse':
        return { kind: 'refuse', code: 'ServiceUnavailable' };
      default:
        return { kind: card };
    }
  }

  function removeFault(): Fault | undefined {
    const card = nextRemove() ?? 'none';
    return card === 'none' ? undefined : { kind: card };
  }

  /** Injects at most one fault per message, because the queue dead-letters a message after five receives. */
  function consumeFault(call: Call): Fault | undefined {
    const key = keyOf(call);
    const moment = momentOf(call);
    if (key === undefined || met.has(key)) return undefined;
    const fault = killed.has(key)
      ? moment === 'commit'
        ? killed.get(key)
        : undefined
      : randomFault('dynamodb', chance, key, moment);
    if (fault !== undefined) met.add(key);
    return fault;
  }

  return {
    troubles: ({ kind, functionKey, n }) => {
      // A small run has too few dead letters to leave it to chance that the keeper receives one twice.
      if (kind === 'delete-fails' && functionKey === 'keep' && n === 1) return true;
      const share = { 'read-fails': FAILED_READS, 'batch-repeats': REPEATED_BATCHES, 'delete-fails': FAILED_DELETES };
      const isMeant =
        kind === 'delete-fails' ? n <= DELETES_THAT_MAY_FAIL : kind === 'read-fails' || functionKey !== 'work';
      return isMeant && chance.of('mapping', functionKey, kind, n) < share[kind];
    },
    source(call) {
      const { functionKey, action } = call;
      if (functionKey === 'consume') return consumeFault(call);
      if (functionKey !== 'dispatch' && functionKey !== 'sweep') return undefined;
      if (action === 'DeleteItem') return removeFault();
      return action === 'SendMessageBatch' ? sendFault(call) : undefined;
    },
  };
}
