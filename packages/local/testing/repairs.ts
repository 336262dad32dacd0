import { SendMessageCommand } from '@aws-sdk/client-sqs';
import { decodeRow } from '../../../lambda/adapters/dynamodb/inbox-item.ts';
import type { WireItem } from '../../../lambda/adapters/dynamodb/wire-item.ts';
import { withRepairs } from '../../../lambda/authoring/repairs.ts';
import type { Sources } from '../../../lambda/authoring/source.ts';
import type { InboundEvent } from '../../../lambda/core/event.ts';
import { toEnvelope } from '../../../lambda/core/queue/envelope.ts';
import { encodeEnvelope } from '../../../lambda/core/queue/envelope-codec.ts';
import { repairSource, toRepairEnvelope } from '../../../lambda/core/repair.ts';
import { UserError } from '../../../lambda/core/user-error.ts';
import { ruleFor } from '../../../lambda/receive/rule-for.ts';
import { QUEUES } from './config.ts';
import type { Queues } from './queues.ts';

/** Does for `testReceiver` what event history and `events repair` do for a deployment. */
export interface Repairs {
  /** Keeps the payload of an event that an attempt has claimed. */
  remember(event: InboundEvent): void;
  /** Queues a repair for each processed event that it has a handler for. @throws UserError for an unknown repair. */
  queue(name: string, source: string): void;
}

export function createRepairs(
  sources: Sources,
  queues: Queues,
  readRow: (key: string) => WireItem | undefined,
): Repairs {
  const events = new Map<string, InboundEvent>();
  return {
    remember(event) {
      if (sources.get(event.source)?.repairs !== undefined) events.set(event.key, event);
    },
    queue(name, source) {
      const repair = withRepairs(sources).get(repairSource(name, source));
      if (repair === undefined || repair.rules.size === 0) {
        const known = [...sources.values()].flatMap((each) =>
          [...(each.repairs?.keys() ?? [])].map((key) => `${key} (${each.name})`),
        );
        throw new UserError(`Unknown repair "${name}" of "${source}". The repairs are: ${known.join(', ') || 'none'}.`);
      }
      for (const event of events.values()) {
        const isHandled = event.source === source && event.itemIndex !== 'all' && ruleFor(repair, event) !== undefined;
        const item = isHandled ? readRow(event.key) : undefined;
        const row = item && decodeRow(item);
        if (row?.status !== 'processed') continue;
        const MessageBody = encodeEnvelope(toRepairEnvelope(name, toEnvelope(event), row));
        // The in-memory queue has stored the message when `send` returns.
        void queues.client.send(new SendMessageCommand({ QueueUrl: QUEUES.events.name, MessageBody }));
      }
    },
  };
}
