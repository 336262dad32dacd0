import { SendMessageCommand } from '@aws-sdk/client-sqs';
import { decodeRow } from '../../../lambda/adapters/dynamodb/inbox-item.ts';
import type { WireItem } from '../../../lambda/adapters/dynamodb/wire-item.ts';
import type { Sources } from '../../../lambda/authoring/source.ts';
import type { InboundEvent } from '../../../lambda/core/event.ts';
import { splitTenant, withoutTenant } from '../../../lambda/core/inbox/tenant-keys.ts';
import { toEnvelope } from '../../../lambda/core/queue/envelope.ts';
import { encodeEnvelope } from '../../../lambda/core/queue/envelope-codec.ts';
import { toRepairEnvelope } from '../../../lambda/core/repair.ts';
import { UserError } from '../../../lambda/core/user-error.ts';
import { ruleFor } from '../../../lambda/identity/rule-for.ts';
import { QUEUES } from './config.ts';
import type { Queues } from './queues.ts';
import { validateRepairOptions } from './validate-options.ts';

/** Does for `testReceiver` what event history and `events repair` do for a deployment. */
export interface Repairs {
  /** Keeps the payload of an event that an attempt has claimed. */
  remember(event: InboundEvent): void;
  /** Queues a repair for each processed event that it has a handler for. @throws UserError for an unknown repair. */
  queue(name: string, source: string, options?: { readonly tenant?: string }): void;
}

export function createRepairs(
  sources: Sources,
  queues: Queues,
  readRow: (key: string) => WireItem | undefined,
): Repairs {
  const events = new Map<string, InboundEvent>();
  return {
    remember(event) {
      if (sources.get(withoutTenant(event.source))?.repairs !== undefined) events.set(event.key, event);
    },
    queue(name, source, options = {}) {
      validateRepairOptions(options);
      const defined = sources.get(source);
      const rules = defined?.repairs?.get(name);
      if (defined === undefined || rules === undefined) {
        const known = [...sources.values()].flatMap((each) =>
          [...(each.repairs?.keys() ?? [])].map((key) => `${key} (${each.name})`),
        );
        throw new UserError(`Unknown repair "${name}" of "${source}". The repairs are: ${known.join(', ') || 'none'}.`);
      }
      const repair = { ...defined, rules };
      const ofSource = [...events.values()].filter((event) => withoutTenant(event.source) === source);
      for (const event of options.tenant === undefined ? ofSource : ofTenant(ofSource, source, options.tenant)) {
        const isHandled = event.itemIndex !== 'all' && ruleFor(repair, event) !== undefined;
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

/** @throws UserError if the tenant has no event, as when the test passed the name in its URL instead of its ID. */
function ofTenant(events: readonly InboundEvent[], source: string, tenant: string): readonly InboundEvent[] {
  const selected = events.filter((event) => splitTenant(event.source).tenant === tenant);
  if (selected.length > 0) return selected;
  const known = new Set(events.flatMap((event) => splitTenant(event.source).tenant ?? []));
  throw new UserError(
    `repair: ${source} has no event of the tenant "${tenant}". Its tenants have the IDs: ${[...known].join(', ') || 'none'}.`,
  );
}
