import { type Command, InvalidArgumentError, Option } from 'commander';
import { type DurationMs, days, type EpochMs, epochMs, plus } from '../../lambda/core/time.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import { isWildcard } from '../../lambda/core/wildcard.ts';
import { requireSourceName } from '../known-source.ts';
import { lastOption, type PlaceOptions } from '../options.ts';
import type { EventServices } from './event-services.ts';
import { EVENT_STATUSES } from './event-summary.ts';
import type { EventFilter } from './search-history.ts';

export interface FilterOptions extends EventFilter, PlaceOptions {
  readonly last?: DurationMs;
}

/** Adds every filter except `--status`. */
export const withFilterOptions = (command: Command): Command =>
  command
    .option('--source <source>', 'only events of this source')
    .option('--type <type>', "only this event type, or a wildcard such as 'invoice.*'", parseType)
    .option('--tag <tag>', 'only events with this tag, such as a customer ID', parseText)
    .addOption(lastOption(days(3650)).default(undefined).conflicts('from'))
    .option('--from <time>', 'only events received at or after this date or time (UTC)', parseTime('00:00'))
    .option(
      '--to <time>',
      'only events received up to and including this date or time (UTC)',
      parseTime('23:59:59.999'),
    );

export const statusOption = (): Option =>
  new Option('--status <status>', 'only events with this status').choices(EVENT_STATUSES);

export const hasFilter = ({ source, type, status, tag, last, from, to }: FilterOptions): boolean =>
  (source ?? type ?? status ?? tag ?? last ?? from ?? to) !== undefined;

/** @throws UserError for an unknown source or a period that ends before it starts. */
export function filterOf(options: FilterOptions, { deployment, clock }: EventServices): EventFilter {
  const { source, type, status, tag, last, to } = options;
  requireSourceName(deployment, source);
  const from = last === undefined ? options.from : plus(clock.now(), -last);
  if (from !== undefined && to !== undefined && from > to) {
    throw new UserError('The period ends before it starts. Check --from, --last and --to.');
  }
  return { source, type, status, tag, from, to };
}

function parseText(text: string): string {
  if (text.trim() === '') throw new InvalidArgumentError('It must not be blank.');
  return text;
}

function parseType(text: string): string {
  if (text.includes('*') && !isWildcard(text)) throw new InvalidArgumentError("Use a wildcard such as 'invoice.*'.");
  return parseText(text).trim();
}

const ISO_TIME = /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d(?:\.\d+)?)?)(Z|[+-]\d\d:\d\d)?)?$/;

const parseTime =
  (timeOfDay: string) =>
  (text: string): EpochMs => {
    const [, date, time = timeOfDay, zone = 'Z'] = ISO_TIME.exec(text.trim()) ?? [];
    const at = Date.parse(`${date}T${time}${zone}`);
    // Date.parse reads 30 February as a day in March.
    if (date !== undefined && at >= 0 && new Date(date).toISOString().startsWith(date)) return epochMs(at);
    throw new InvalidArgumentError('Use a date or time such as 2026-12-01 or 2026-12-01T14:30.');
  };
