import type { Command } from 'commander';
import { type DurationMs, days } from '../../lambda/core/time.ts';
import { type Context, EXIT, type ExitCode } from '../context.ts';
import { requireSourceName } from '../known-source.ts';
import { lastOption, openPlace, type PlaceOptions, withPlaceOptions } from '../options.ts';
import { SUMMARY_METRICS, statsAsJson, statsAsText } from './report.ts';
import { periodOf, readStats } from './stats.ts';

interface StatsOptions extends PlaceOptions {
  readonly last: DurationMs;
  readonly source?: string;
  readonly all?: true;
}

export function addStatsCommand(program: Command, context: Context, end: (code: ExitCode) => void): void {
  withPlaceOptions(program.command('stats'), 'print every metric as one JSON object')
    .summary('show event counts and dedup hits per source')
    .description('Shows a per-source summary from CloudWatch, followed by any other non-zero metrics.')
    .addOption(lastOption(LONGEST))
    .option('--source <source>', 'show only this source')
    .option('--all', 'list every metric, including those at zero')
    .addHelpText('after', HELP)
    .action(async (options: StatsOptions) => end(await runStats(options, context)));
}

const HELP = `
Columns:
  Received    verified events, including duplicates
  Processed   events applied by a handler
  Duplicates  dedup hits: repeats of a finished event
  Ignored     events without a handler
  Failed      failed attempts; one event can have several
  Parked      events that are no longer retried
  Rejected    invalid requests, such as a wrong signature

CloudWatch metrics can lag by about two minutes.

Exit codes:
  0  success
  1  invalid input, or the metrics could not be read

Examples:
  npx oncehook stats
  npx oncehook stats --last 1h --source stripe --stack Webhooks
  npx oncehook stats --last 7d --stack Webhooks --json`;

/** CloudWatch's longest retention. */
const LONGEST = days(455);

async function runStats(options: StatsOptions, context: Context): Promise<ExitCode> {
  const { terminal, clock } = context;
  const deployment = await openPlace(options, context);
  requireSourceName(deployment, options.source);
  const metrics = await deployment.metrics();
  const period = periodOf(clock.now(), options.last);
  const total = await readStats(metrics, period, options.source);
  if (options.json === true) {
    terminal.print(JSON.stringify(statsAsJson(total)));
    return EXIT.done;
  }
  const sources = options.source === undefined ? deployment.sourceNames : [];
  const bySource = await Promise.all(sources.map((source) => readStats(metrics, period, source, SUMMARY_METRICS)));
  for (const line of statsAsText(total, bySource, options.all === true)) terminal.print(line);
  return EXIT.done;
}
