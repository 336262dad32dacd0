import type { Source } from '../../lambda/authoring/define-sources.ts';
import { ALSO_MESSAGE_SOURCE, ALSO_SOURCE } from '../../lambda/core/inbox/change-name.ts';
import { inboxEventId, inboxKey, lacksDigest, OUTBOX_SOURCE } from '../../lambda/core/inbox/inbox-key.ts';
import type { InboxRecord } from '../../lambda/core/inbox/inbox-record.ts';
import { splitTenant, withoutTenant } from '../../lambda/core/inbox/tenant-keys.ts';
import type { EpochMs } from '../../lambda/core/time.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import { hasIdPart, isJoined } from '../../lambda/providers/engine/event-id.ts';
import type { Deployment } from '../aws/deployment.ts';
import type { OperatorInbox } from '../aws/operator-inbox.ts';
import { hasTenants, mayLackTenant, requireSourceName } from '../base/known-source.ts';
import { pastedIdAdvice } from '../base/pasted-text.ts';
import { printable, shellWord } from '../base/printable.ts';
import { suggest } from '../base/suggest.ts';
import { deployedSources } from '../toolkit/deployed-sources.ts';
import { rejectionHint } from '../toolkit/rejections.ts';
import { listInbox } from './list-rows.ts';

/**
 * Whether the name is one of Oncehook's pseudo-sources, whose rows record consumed outbox messages and `alsoOnce`
 * names.
 */
export const isOwnSource = (name: string): boolean =>
  [OUTBOX_SOURCE, ALSO_SOURCE, ALSO_MESSAGE_SOURCE].includes(withoutTenant(name));

/**
 * Finds an event's inbox row by the provider's ID or by the ID that the inbox lists. The two differ if the ID is very
 * long, or if the source builds a composite ID from several values, of which the provider shows one.
 *
 * A part of a composite ID is not a key. It is searched for first among failed and parked events, which are indexed,
 * and then in the whole table.
 *
 * @param agreeToScan Called before the table scan. It throws a UserError to prevent the scan.
 * @throws UserError if no row or several rows match, or if the source is unknown.
 */
export async function requireInboxRecord(
  deployment: Deployment,
  source: string,
  eventId: string,
  now: EpochMs,
  agreeToScan: (why: string) => Promise<void>,
): Promise<InboxRecord> {
  const inbox = await deployment.inbox();
  const names = new Set([eventId, inboxEventId(eventId)]);
  for (const name of names) {
    const found = await inbox.read(inboxKey(source, name));
    if (found !== undefined) return found;
  }
  if (!isOwnSource(source)) requireSourceName(deployment, source);
  const advice = pastedIdAdvice(eventId);
  const isSearched = advice === undefined && !isOwnSource(source);
  if (isSearched && hasTenants(deployment, source)) {
    const list = suggest(`inbox list --all --source ${shellWord(source)} --contains ${shellWord(eventId)}`);
    throw new UserError(`${source} has tenants, so add --tenant. To see which have this ID, run: ${list}`);
  }
  if (isSearched && mayHaveCompositeIds((await deployedSources(deployment))?.get(withoutTenant(source)))) {
    const found = await findOne(inbox, source, eventId, false);
    if (found !== undefined) return found;
    await agreeToScan(`No event has the ID ${printable(eventId)}. A table scan can find IDs that contain it.`);
    const finished = await findOne(inbox, source, eventId, true);
    if (finished !== undefined) return finished;
  }
  if (source.startsWith(ALSO_SOURCE) && mayLackTenant(deployment, source))
    throw new UserError(
      `No name was found in ${source} without a tenant. ${advice ?? "For a tenant's name, add --tenant."}`,
    );
  const rejected = isSearched ? await rejectionHint(deployment, splitTenant(source), now) : undefined;
  throw new UserError(
    `Event not found in the inbox of ${source}. ${advice ?? 'It was not received, was ignored, is still queued or has expired. IDs are case-sensitive.'} ${rejected ?? ''}`.trimEnd(),
  );
}

/** Whether a source's event IDs may join several values. True if its definition is unavailable. */
export const mayHaveCompositeIds = (source: Source | undefined): boolean =>
  source?.provider.id.some((location) => isJoined(location) || 'derive' in location) ?? true;

/** The most IDs to list in an error message, which keeps it readable. */
const MAX_NAMED = 20;

async function findOne(
  inbox: OperatorInbox,
  source: string,
  part: string,
  all: boolean,
): Promise<InboxRecord | undefined> {
  const prefix = inboxKey(source, '');
  const keys: string[] = [];
  for await (const page of listInbox(inbox, {
    hasKey: (key) => key.startsWith(prefix),
    all,
    status: undefined,
    contains: undefined,
  })) {
    keys.push(
      ...page
        // A type can be part of an ID, but it does not identify an event.
        .filter((listed) => listed.kind !== 'row' || listed.record.row.type !== part)
        .map((listed) => (listed.kind === 'row' ? listed.record.row.key : listed.key))
        .filter((key) => hasIdPart(key.slice(prefix.length), part)),
    );
    if (keys.length > MAX_NAMED) break;
  }
  const [key] = keys;
  if (key === undefined) return undefined;
  if (keys.length > 1) throw severalMatches(keys.map((each) => each.slice(prefix.length)));
  refuseSecondEvent(key, part);
  // Reread the row, because listings are eventually consistent.
  return inbox.read(key);
}

/** @throws UserError if the only match of a partial ID is a second event, because the operator may mean the first. */
export function refuseSecondEvent(key: string, part: string): void {
  if (!lacksDigest(key, part)) return;
  throw new UserError(
    `${printable(part)} matches only ${printable(shellWord(key))}, which may be a second event with that ID. If you mean this one, pass its full ID.`,
  );
}

/** The error for an ID part that matches several events. */
function severalMatches(ids: readonly string[]): UserError {
  const shown = ids
    .slice(0, MAX_NAMED)
    .map((id) => printable(shellWord(id)))
    .join(', ');
  return new UserError(`Several events match: ${shown}${ids.length > MAX_NAMED ? ', …' : ''}. Pass the full ID.`);
}
