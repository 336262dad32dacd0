/** Filters the messages in a DLQ, and explains a selection that matched nothing. */

import { tenantOfKey, withoutTenant } from '../../lambda/core/inbox/tenant-keys.ts';
import type { ParkReason } from '../../lambda/core/outcome.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import { matchesType } from '../../lambda/core/wildcard.ts';
import type { DeadLetter, DlqName } from '../../lambda/keep/dead-letter.ts';
import type { Deployment } from '../aws/deployment.ts';
import { requireSourceName } from '../base/known-source.ts';
import { pastedIdAdvice, trimPasted } from '../base/pasted-text.ts';
import { printable, shellWord } from '../base/printable.ts';
import { createSeenValues, type SeenValues } from '../base/seen-values.ts';
import { matchesSource, type SourceFilter, sourceFlags, splitSourceFilter } from '../base/source-filter.ts';
import { suggest } from '../base/suggest.ts';
import { splitKey } from '../records/event-summary.ts';
import { isList, listOfTypes } from '../toolkit/filter-values.ts';
import type { TargetOptions } from '../toolkit/options.ts';
import type { DlqScan, Scanned } from './scan-parked.ts';

/** A filter for DLQ messages. An absent field matches every message. */
export interface DlqFilter extends SourceFilter {
  readonly queue?: DlqName | undefined;
  /** Called for each message that would match with `withRepairs`. */
  readonly onRepair?: (deadLetter: DeadLetter) => void;
  /** An event's type, or the topic of an outbox message. */
  readonly type?: string;
  /** A tag of the event, or of an outbox message's event. `openDlq` applies it. */
  readonly tag?: string;
  /** The park reason, as `dlq list` shows it. */
  readonly because?: string;
  /** Exact event keys. */
  readonly keys?: ReadonlySet<string>;
  /** Notes the values of each message that is read, whether or not it matches. */
  readonly seen?: SeenValues<'source' | 'tenant' | 'type' | 'reason'>;
}

/** The messages that a subcommand acts on. */
export interface DlqChoice extends DlqFilter {
  readonly id?: string;
  /** Full IDs, which only `dlq discard` takes. They exclude every other selection. */
  readonly ids?: readonly string[];
  readonly max?: number;
}

/** The options of a subcommand that changes the DLQ. */
export interface ChoiceOptions extends DlqChoice, TargetOptions {
  readonly all?: true;
  readonly yes?: true;
}

export const isFiltered = ({ source, tenant, type, tag, because }: DlqFilter): boolean =>
  (source ?? tenant ?? type ?? tag ?? because) !== undefined;

/** Adds what {@link explainNoMatch} needs to name the values that exist. */
export const withSeenValues = <Filter extends DlqFilter>(filter: Filter): Filter => ({
  ...filter,
  seen: createSeenValues('message', { ...splitSourceFilter(filter), type: filter.type, reason: filter.because }),
});

/** @throws UserError if the options select nothing explicitly, or combine `--id` with `--all`. */
export function requireChoice(options: ChoiceOptions): void {
  const { id, ids, all } = options;
  if (ids !== undefined) return;
  if (id === undefined ? all === undefined && !isFiltered(options) : all !== undefined) {
    throw new UserError(
      'Select messages with either --id ID or --all, or filter by --source, --tenant, --type, --tag or --because.',
    );
  }
}

const matchesFilter = (
  { identity, types, reason, isParkedAgain }: Scanned,
  { type, because, keys, ...filter }: DlqFilter,
): boolean =>
  (keys === undefined || keys.has(identity)) &&
  matchesSource(identity, filter) &&
  (type === undefined || types.some((each) => matchesType(type, each))) &&
  (because === undefined || reason === because || (because === 'operator' && isParkedAgain === true));

/**
 * Yields the matching messages of a DLQ in batches. Pasted quotes are removed from the type filter only if
 * no message has the type exactly as typed.
 *
 * @throws UserError if no message has the type and it looks like a list of types.
 */
export async function* listDeadLetters(scan: DlqScan, filter: DlqFilter): AsyncIterable<readonly DeadLetter[]> {
  const { type = '' } = filter;
  const cleaned = trimPasted(type);
  const fallback: DeadLetter[][] = [];
  let hasExact = false;
  for (let read = await scan.next(); read.length > 0; read = await scan.next()) {
    for (const { kind, identity, types, reason } of read)
      filter.seen?.add({
        source: kind === 'unreadable' ? undefined : withoutTenant(splitKey(identity).source),
        tenant: tenantOfKey(identity),
        type: types[0],
        reason,
      });
    for (const each of read)
      if (!matchesFilter(each, filter) && matchesFilter(each, { ...filter, withRepairs: true }))
        filter.onRepair?.(each);
    hasExact ||= read.some(({ types }) => types.some((each) => matchesType(type, each)));
    if (cleaned !== type) fallback.push(read.filter((each) => matchesFilter(each, { ...filter, type: cleaned })));
    yield read.filter((each) => matchesFilter(each, filter));
  }
  if (hasExact) return;
  if (isList(type) && fallback.flat().length === 0) throw listOfTypes();
  yield* fallback;
}

export function noSuchMessage(id: string, filter: DlqFilter): UserError {
  const { tenant } = splitSourceFilter(filter);
  const list = suggest(
    `dlq list${filter.queue === undefined ? '' : ` --queue ${filter.queue}`}${sourceFlags({ tenant })}`,
  );
  const where = tenant === undefined ? 'the DLQ' : 'the DLQ for this tenant';
  return new UserError(
    `Message not found in ${where}: ${printable(shellWord(id))}. ${pastedIdAdvice(id) ?? `Check the ID with \`${list}\`. If it was discarded, see "Undo a discard" in the manual.`}`,
  );
}

/** Every reason that `dlq list` can show for an event. */
export const REASONS: Readonly<Record<ParkReason | 'unreadable', true>> = {
  'ambiguous-id': true,
  'body-gone': true,
  crashes: true,
  expired: true,
  malformed: true,
  'max-attempts': true,
  'no-handler': true,
  'not-sent': true,
  operator: true,
  permanent: true,
  'possibly-applied': true,
  'rate-limited': true,
  receives: true,
  replaced: true,
  'retry-later-too-long': true,
  'retry-period-ended': true,
  'stale-read': true,
  stopped: true,
  unconfirmed: true,
  'unknown-source': true,
  unreadable: true,
};

/**
 * Checks a selection that matched nothing. The filters cannot be validated earlier, because the DLQ may
 * hold events of a source that has since been removed.
 *
 * @throws UserError if an ID was given, or if the source or park reason is unknown.
 */
export function requireKnownChoice(deployment: Pick<Deployment, 'sourceNames'>, choice: DlqChoice): void {
  const { id, source, because } = choice;
  requireSourceName(deployment, source);
  if (because !== undefined && !Object.hasOwn(REASONS, because)) {
    throw new UserError(`Unknown reason for --because. Valid reasons: ${Object.keys(REASONS).join(', ')}.`);
  }
  if (id !== undefined) throw noSuchMessage(id, choice);
}
