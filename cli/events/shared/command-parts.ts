/** What the `events` commands share in their declaration and their start. */
import type { Command } from 'commander';
import { type HistoryServices, openEventServices, requireHistory } from '../../records/event-services.ts';
import type { Context } from '../../toolkit/context.ts';
import { openTarget, type TargetOptions, wholeNumber, withTargetOptions } from '../../toolkit/options.ts';
import { withFilterOptions } from './filter-options.ts';

/** Adds a command that selects events with filters. */
export const filteredCommand = (events: Command, name: string): Command =>
  withFilterOptions(withTargetOptions(events.command(name), 'print one JSON object per line'));

export const parseLimit = wholeNumber(1, 100_000_000);

export const EXIT_CODES = `
Exit codes:
  0  success
  1  error`;

export const openHistory = async (options: TargetOptions, context: Context): Promise<HistoryServices> =>
  requireHistory(await openEventServices(await openTarget(options, context), context.clock));
