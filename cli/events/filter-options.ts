import { type Command, Option } from 'commander';
import { type DurationMs, days, plus } from '../../lambda/core/time.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import { parseText, parseTime, parseType } from '../filter-values.ts';
import { requireSourceName } from '../known-source.ts';
import { lastOption, type TargetOptions } from '../options.ts';
import type { HistoryServices } from './event-services.ts';
import { EVENT_STATUSES } from './event-summary.ts';
import { requireOneTag, resolveTag } from './resolve-tag.ts';
import { resolveType } from './resolve-type.ts';
import type { EventFilter } from './search-history.ts';

export interface FilterOptions extends EventFilter, TargetOptions {
  readonly last?: DurationMs;
}

/** Adds every filter except `--status`. */
export const withFilterOptions = (command: Command): Command =>
  command
    .option('--source <source>', 'only events of this source')
    .option('--type <type>', "only this event type, or a wildcard such as 'invoice.*'", parseType)
    .option('--tag <tag>', 'only events with this tag, such as a customer ID', parseText)
    .addOption(lastOption(days(3650)).default(undefined).conflicts('from'))
    .option(
      '--from <time>',
      'only events received at or after this date or time (UTC)',
      (text) => parseTime(text).first,
    )
    .option(
      '--to <time>',
      'only events received up to and including this date or time (UTC)',
      (text) => parseTime(text).last,
    );

export const statusOption = (): Option =>
  new Option('--status <status>', 'only events with this status').choices(EVENT_STATUSES);

export const hasFilter = ({ source, type, status, tag, last, from, to }: FilterOptions): boolean =>
  (source ?? type ?? status ?? tag ?? last ?? from ?? to) !== undefined;

/** @throws UserError for an unknown source, a list of tags or types, or a period that ends before it starts. */
export async function filterOf(options: FilterOptions, services: HistoryServices): Promise<EventFilter> {
  const { deployment, clock, history } = services;
  const { source, status, last, to } = options;
  requireSourceName(deployment, source);
  const from = last === undefined ? options.from : plus(clock.now(), -last);
  if (from !== undefined && to !== undefined && from > to) {
    throw new UserError('The period ends before it starts. Check --from, --last and --to.');
  }
  const tag = options.tag === undefined ? undefined : await resolveTag(history, options.tag);
  if (tag !== undefined) await requireOneTag(history, tag);
  const type = await resolveType(services, { ...options, from });
  return { source, type, status, tag, from, to };
}
