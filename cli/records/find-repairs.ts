/**
 * Finds the repairs of events. `events repair` registers each repair's pseudo-source before it queues anything, so a
 * repair is found even after its code has been removed.
 */

import { inboxKey } from '../../lambda/core/inbox/inbox-key.ts';
import { forTenant, splitTenant } from '../../lambda/core/inbox/tenant-keys.ts';
import { originalSource, repairNameOf } from '../../lambda/core/repair.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import { printable } from '../base/printable.ts';
import { type EventServices, isVisible } from './event-services.ts';
import { type EventSummary, type KnownEvent, splitKey, summaryOf } from './event-summary.ts';

/** A repair of one event. Its `source` is the pseudo-source, which commands accept together with `eventId`. */
export interface RepairSummary extends EventSummary {
  readonly name: string;
  readonly processedAt: string | null;
  readonly warnings?: readonly string[] | undefined;
}

/** The repairs that were queued for an event, by name. */
export async function listRepairs(services: EventServices, event: KnownEvent): Promise<readonly RepairSummary[]> {
  return (await findRepairs(services, keysOf(event))).map((repair) => {
    const summary = summaryOf(repair);
    const { processedAt, warnings } = repair.inbox ?? {};
    return { ...summary, name: repairNameOf(summary.source) ?? '', processedAt: processedAt ?? null, warnings };
  });
}

/** An event's keys in history and in the inbox. They differ if its row has the ID of an earlier release. */
export const keysOf = ({ record, inbox }: KnownEvent): readonly string[] => [
  ...new Set([record?.key, record?.rowKey, inbox?.row.key].filter((key) => key !== undefined)),
];

/** The repairs of the events that have these keys. The events themselves may have expired. */
export async function findRepairs(services: EventServices, keys: readonly string[]): Promise<readonly KnownEvent[]> {
  if (keys.length === 0) return [];
  const sources = await repairSourcesOf(services);
  const repairKeys = keys.map(splitKey).flatMap(({ source: qualified, eventId }) => {
    const { source, tenant } = splitTenant(qualified);
    return sources.flatMap((each) =>
      originalSource(each) === source ? inboxKey(forTenant(each, tenant), eventId) : [],
    );
  });
  return [...(await readRepairs(services, repairKeys)).values()];
}

/** The pseudo-sources of all repairs that have been run, without tenants. */
export const repairSourcesOf = async ({ deployment }: EventServices): Promise<readonly string[]> =>
  (await deployment.sequences()).repairSources();

/** Reads repairs by their own keys. @throws UserError if a row is unreadable. */
export async function readRepairs(
  services: EventServices,
  keys: readonly string[],
): Promise<ReadonlyMap<string, KnownEvent>> {
  const repairs = new Map<string, KnownEvent>();
  const [records, rows] = await Promise.all([services.history?.readMany(keys), services.inbox.readMany(keys)]);
  for (const key of keys) {
    const [record, row] = [records?.get(key), rows.get(key)];
    if (row?.kind === 'unreadable')
      throw new UserError(`Cannot read ${printable(key)}: ${row.reason}. Use the CLI of the deployed version.`);
    if (record !== undefined && isVisible(services, record)) repairs.set(key, { record, inbox: row?.record });
    else if (row !== undefined) repairs.set(key, { record: undefined, inbox: row.record });
  }
  return repairs;
}
