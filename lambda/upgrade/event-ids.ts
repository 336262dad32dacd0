/**
 * Computes the IDs that earlier releases gave an event.
 *
 * IDs are stored data, so the way they are derived (the ID rule) has a version, which all presets share. A preset's
 * own changes are in `preset-id-rules.ts` and `identity/id-rule.ts`. These changes apply to all presets:
 *
 * 1. Commit f4b8760. Placeholders such as `null` were IDs. An event without an ID had the hash of the body and its
 *    position.
 * 2. Commit 7e2a0ef. Placeholders are skipped. If the signed text is not the body, the signed text is hashed.
 * 3. A batch entry without an ID has the hash of its own content, because providers regroup entries when they retry.
 *
 * Each change must be supported indefinitely, so add a field to an ID only on evidence of a collision. Do not hash JSON
 * whose large numbers have been rounded, because that merges different events.
 */

import type { IdentifiableEvent, Source } from '../authoring/define-sources.ts';
import type { EarlierId, InboundEvent } from '../core/event.ts';
import { bodyEventId, inboxEventId } from '../core/inbox/inbox-key.ts';
import type { Entry, IdContext, Ids } from '../identity/id-context.ts';
import { hasChangedRules, ID_RULE, longerIdFor, lookUpLongerId } from '../identity/id-rule.ts';
import { findEvents } from '../providers/engine/batch.ts';
import { hasPlaceholder, idAt, literalIdAt } from '../providers/engine/event-id.ts';
import { typesAt } from '../providers/engine/read-location.ts';
import { formerIdOf } from './former-ids.ts';

const EARLIER_VERSIONS = [2, 1];

/** How the current rule identifies an entry. */
interface Current {
  /** The ID in the delivery, if it has one. */
  readonly given: string | undefined;
  readonly eventId: string;
  /** The ID that the entry's content gives it. */
  contentId(): string;
  /** Applies the source's own `id` function. Returns `undefined` if that fails. */
  override(event: Pick<IdentifiableEvent, 'id' | 'type' | 'body'>): string | undefined;
}

/** The event's ID, and its earlier IDs where they differ. */
export function allIdsOf(context: IdContext, entry: Entry, current: Current): Ids {
  const ids = idsByVersion(context, entry, current);
  const { source, allHeaders: headers, value } = context;
  const given = formerIdOf(source.provider, { headers, body: entry.body });
  const eventId = given && current.override({ id: inboxEventId(given), type: entry.types[0], body: value });
  if (eventId === undefined || eventId === ids.eventId) return ids;
  // Several of Twitch's Drops were one event.
  const isOneOfSeveral = (findEvents(source.provider, value)?.count ?? 1) > 1;
  const former: EarlierId = {
    eventId,
    idRule: ID_RULE,
    onOtherBody: 'duplicate',
    ...(isOneOfSeveral && { shared: 'delivery' }),
  };
  const others = (ids.earlierIds ?? []).filter((earlier) => earlier.eventId !== eventId);
  return { eventId: ids.eventId, idRule: ID_RULE, earlierIds: [former, ...others] };
}

/** Whether a queued event may still have its former ID. One that has the current ID lists the former one. */
export const mayHaveFormerId = ({ provider }: Source, event: InboundEvent): boolean =>
  event.sharedId === undefined &&
  event.earlierIds?.some(({ idRule }) => idRule === ID_RULE) !== true &&
  formerIdOf(provider, event) !== undefined;

function idsByVersion(context: IdContext, entry: Entry, current: Current): Ids {
  const { source, allHeaders } = context;
  const { provider } = source;
  const { body, types } = entry;
  const { given, eventId } = current;
  const longer = longerIdFor(source, body);
  if (longer !== undefined) {
    // A row under the usual ID may be this event's even if the body differs. `legacyIds: false` does not skip the check,
    // because a source may have set it when the preset had no earlier IDs.
    const usual: EarlierId = { eventId, idRule: ID_RULE, onOtherBody: 'duplicate' };
    return { eventId: inboxEventId(longer), idRule: ID_RULE, earlierIds: [usual] };
  }
  // The source may have had no `id` function until this deployment, and so may have stored the event under its longer ID.
  const replaced = lookUpLongerId(provider, eventId, body);
  if (replaced !== undefined) return { eventId, earlierIds: [replaced] };
  if (!hasChangedRules(provider) && literalIdAt(provider, allHeaders, body) === given) return { eventId };

  const earlierIds: EarlierId[] = [];
  if (given === undefined && provider.unnamed === 'position' && source.legacyIds !== false) {
    // The source may have identified its entries by content until this deployment.
    const byContent = current.override({ id: current.contentId(), type: types[0], body });
    if (byContent !== undefined && byContent !== eventId)
      earlierIds.push({ eventId: byContent, idRule: ID_RULE, onOtherBody: 'distinct' });
  }
  for (const version of source.legacyIds === false && !context.isUpgrade ? [] : EARLIER_VERSIONS) {
    const earlier = earlierId(context, entry, current, version);
    if (earlier !== undefined && [current, ...earlierIds].every((known) => known.eventId !== earlier.eventId))
      earlierIds.push(earlier);
  }
  return { eventId, idRule: ID_RULE, ...(earlierIds.length > 0 && { earlierIds }) };
}

function earlierId(context: IdContext, entry: Entry, current: Current, version: number): EarlierId | undefined {
  const { source, allHeaders, hashes } = context;
  const { provider } = source;
  const rule = provider.earlierIdRules?.find((earlier) => earlier.version >= version);
  const isUnsplit = rule?.unsplit === true && entry.itemIndex !== undefined;
  const body = isUnsplit ? context.value : (rule?.body?.(entry.body) ?? entry.body);
  const given = (version === 1 ? literalIdAt : idAt)({ id: rule?.id ?? provider.id }, allHeaders, body);

  const hash = version === 1 ? hashes.body : hashes.signed;
  let id = given === undefined ? bodyEventId(hash, isUnsplit ? undefined : entry.itemIndex) : inboxEventId(given);
  if (given === undefined && provider.unnamed === 'delivery' && (version === 1 || entry.occurredAt === undefined)) {
    // This earlier ID included the time of receipt, so no row can exist under it for a new delivery.
    if (!context.isUpgrade) return undefined;
    id = `${id}_${context.receivedAt}`;
  }
  const [type = entry.types[0]] =
    rule?.type === undefined ? [] : typesAt({ ...rule, type: rule.type }, allHeaders, body);
  const eventId = current.override({ id, type, body });
  if (eventId === undefined) return undefined;

  const verdict =
    given === undefined ? 'duplicate' : hasPlaceholder(given) ? 'distinct' : (rule?.onOtherBody ?? 'ambiguous');
  const onOtherBody = typeof verdict === 'function' ? verdict(body) : verdict;
  const { retryCounter } = rule ?? {};
  return {
    eventId,
    idRule: version,
    onOtherBody,
    ...(retryCounter !== undefined && { retryCounter }),
    ...(isUnsplit && { shared: 'delivery' }),
  };
}

/** Whether an earlier release gave the event a type that has a rule. Those releases had no wildcards. */
export function hadRule(
  { provider, rules, legacyIds }: Source,
  { body, headers = {} }: Partial<Pick<InboundEvent, 'body' | 'headers'>>,
): boolean {
  if (legacyIds === false || body === undefined) return false;
  return (provider.earlierIdRules ?? []).some(
    ({ type, defaultType }) =>
      type !== undefined && typesAt({ type, defaultType }, headers, body).some((earlier) => rules.has(earlier)),
  );
}
