/** Narrows a DLQ to one tag. Dead letters carry no tags, so history names the events that have it. */

import { eventOfMessage } from '../../lambda/core/inbox/inbox-key.ts';
import { tenantOfKey } from '../../lambda/core/inbox/tenant-keys.ts';
import type { DeadLetter } from '../../lambda/keep/dead-letter.ts';
import type { Terminal } from '../base/ports.ts';
import { describeUntagged } from '../records/count-untagged.ts';
import { type EventServices, requireHistory } from '../records/event-services.ts';
import { keysOf } from '../records/find-repairs.ts';
import { requireOneTag, resolveTag } from '../records/resolve-tag.ts';
import { searchHistory } from '../records/search-history.ts';
import type { DlqScan } from './scan-parked.ts';
import type { DlqFilter } from './select-messages.ts';

export interface TagFilter {
  /** Whether a tenant's event has the tag. */
  readonly isTenantsTag: boolean;
  /** Keeps only the events with the tag, or the outbox messages of those events. */
  readonly byTag: (scan: DlqScan) => DlqScan;
}

/** @throws UserError if there is a tag and history is off. */
export async function createTagFilter(
  services: EventServices,
  { tag: given, source, tenant }: DlqFilter,
  terminal: Pick<Terminal, 'note'>,
): Promise<TagFilter> {
  if (given === undefined) return { isTenantsTag: false, byTag: (scan) => scan };
  const withHistory = requireHistory(services);
  const tag = await resolveTag(withHistory.history, given);
  await requireOneTag(withHistory.history, tag);
  const keys = new Set<string>();
  for await (const { events } of searchHistory(withHistory, { tag }))
    for (const key of events.flatMap(keysOf)) keys.add(key);
  const untagged = await describeUntagged(withHistory, { source, tenant });
  if (keys.size === 0) terminal.note('No event has this tag.');
  if (untagged !== undefined) terminal.note(untagged);

  function isTagged(deadLetter: DeadLetter): boolean {
    return keys.has(deadLetter.kind === 'outbox' ? eventOfMessage(deadLetter.name.id) : deadLetter.identity);
  }

  const byTag: TagFilter['byTag'] = (scan) => ({
    ...scan,
    async next() {
      // An empty batch means the end of the queue.
      for (;;) {
        const batch = await scan.next();
        const tagged = batch.filter(isTagged);
        if (batch.length === 0 || tagged.length > 0) return tagged;
      }
    },
  });
  return { isTenantsTag: [...keys].some((key) => tenantOfKey(key) !== undefined), byTag };
}
