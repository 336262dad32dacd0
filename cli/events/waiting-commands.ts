import { type Command, Option } from 'commander';
import { epochMs } from '../../lambda/core/time.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import { confirm, requireAuditInfo } from '../confirm.ts';
import { type Context, EXIT, type ExitCode } from '../context.ts';
import { openTarget, wholeNumber, withTargetOptions } from '../options.ts';
import { isStopped } from '../pause/pause.ts';
import { printable } from '../printable.ts';
import { createPark, createRetry, DEFAULT_RATE, openControl, type WaitingAction } from './control-waiting.ts';
import { type HistoryServices, openEventServices } from './event-services.ts';
import { type KnownEvent, splitKey, summaryOf } from './event-summary.ts';
import { type FilterOptions, filterOf, hasFilter, withFilterOptions } from './filter-options.ts';
import { asJsonLine, countOf, nameOf, summaryAsLine } from './report.ts';
import { obstacleOf, selectWaiting } from './select-waiting.ts';
import { requireEvent } from './show-event.ts';

interface WaitingOptions extends FilterOptions {
  readonly all?: true;
  readonly limit?: number;
  readonly yes?: true;
}

type Named = readonly [source: string | undefined, id: string | undefined];

/** Adds `events retry` and `events park`. */
export function addWaitingCommands(events: Command, context: Context, end: (code: ExitCode) => void): void {
  const add = (name: string): Command =>
    withFilterOptions(withTargetOptions(events.command(name), 'print one JSON object per line'))
      .argument('[source]', 'source name')
      .argument('[id]', 'event ID')
      .addOption(
        new Option('--status <status>', 'accepted as in `events list`; only failed events wait').choices(['failed']),
      )
      .option('--all', 'all waiting events')
      .option('--limit <n>', 'maximum number of events', wholeNumber(1, 100_000_000))
      .option('--yes', 'skip the confirmation');

  add('retry')
    .summary('attempt waiting events now, without risk of applying them twice')
    .description('Queues one extra attempt for each event that is waiting for a retry, oldest first.')
    .option('--rate <n>', 'maximum events to queue per second', wholeNumber(1, 10_000), DEFAULT_RATE)
    .addHelpText('after', RETRY_HELP)
    .action(async (source: Named[0], id: Named[1], options: WaitingOptions & { readonly rate: number }) => {
      const services = await open('retry', [source, id], options, context);
      if (isStopped(await (await services.deployment.worker()).state()))
        context.terminal.note('The worker is paused, so the attempts will run after: oncehook resume');
      const retry = createRetry(services, context.clock, options.rate);
      end(await run({ verb: 'Retry', kind: 'queued', act: retry }, services, [source, id], options, context));
    });

  add('park')
    .summary('stop retrying waiting events and move them to the DLQ')
    .description(
      'Moves events that are waiting for a retry to the dead-letter queue, where you can redrive or discard them.',
    )
    .option('--reason <text>', 'reason to record with the event')
    .option('--by <name>', 'operator name to record (default: ONCEHOOK_OPERATOR, or your user name)')
    .addHelpText('after', PARK_HELP)
    .action(
      async (
        source: Named[0],
        id: Named[1],
        options: WaitingOptions & { readonly reason?: string; readonly by?: string },
      ) => {
        const decision = { by: options.by ?? context.operatorName(), reason: options.reason ?? 'no reason given' };
        requireAuditInfo(decision);
        const services = await open('park', [source, id], options, context);
        end(
          await run(
            { verb: 'Park', kind: 'parked', act: createPark(services, decision) },
            services,
            [source, id],
            options,
            context,
          ),
        );
      },
    );
}

async function open(
  command: 'retry' | 'park',
  [source, id]: Named,
  options: WaitingOptions,
  context: Context,
): Promise<HistoryServices> {
  const ways = [source !== undefined, hasFilter(options) || options.all === true].filter(Boolean);
  if (ways.length !== 1 || (source !== undefined && id === undefined)) {
    throw new UserError(
      `Select the events to ${command} with either a source and an event ID, filters such as --source, or --all.`,
    );
  }
  return openControl(await openEventServices(await openTarget(options, context), context.clock), command);
}

interface Plan {
  readonly verb: 'Retry' | 'Park';
  readonly kind: 'queued' | 'parked';
  readonly act: WaitingAction;
}

/** How many events to preview: about one screen. */
const PREVIEWED = 20;
const PROGRESS_EVERY = 100;

type Selection = () => AsyncIterable<KnownEvent> | Iterable<KnownEvent>;

/**
 * Returns a function that lists the selected events. It is called once for the preview and again for the action, so the
 * events need not be kept in memory. The second call excludes events that arrived after the preview.
 */
async function select(services: HistoryServices, [source, id]: Named, options: WaitingOptions): Promise<Selection> {
  if (source !== undefined && id !== undefined) {
    const event = await requireEvent(services, source, id);
    return () => [event];
  }
  const filter = await filterOf(options, services);
  let to = epochMs(0);
  let isPreview = true;
  return async function* () {
    for await (const event of selectWaiting(services, isPreview ? filter : { ...filter, to })) {
      to = epochMs(Math.max(to, event.record?.receivedAt ?? 0));
      yield event;
    }
    isPreview = false;
  };
}

async function run(
  { verb, kind, act }: Plan,
  services: HistoryServices,
  named: Named,
  options: WaitingOptions,
  context: Context,
): Promise<ExitCode> {
  const { terminal } = context;
  const selection = await select(services, named, options);
  const { limit = Number.POSITIVE_INFINITY } = options;
  const obstacles = new Map<string, number>();
  let eligible = 0;
  for await (const event of selection()) {
    const obstacle = obstacleOf(event);
    if (obstacle !== undefined) obstacles.set(obstacle, (obstacles.get(obstacle) ?? 0) + 1);
    else if (++eligible <= Math.min(limit, PREVIEWED)) terminal.note(summaryAsLine(summaryOf(event)));
  }
  const total = Math.min(eligible, limit);
  if (total > PREVIEWED) terminal.note(`… and ${total - PREVIEWED} more`);
  for (const [obstacle, count] of obstacles) terminal.note(`Skipping ${countOf(count)}: ${obstacle}`);
  terminal.note(`${countOf(total)} to ${verb.toLowerCase()}.`);
  let isComplete = obstacles.size === 0;
  if (total === 0) return isComplete ? EXIT.done : EXIT.unexpected;
  await confirm(terminal, `${verb} ${countOf(total)}?`, options.yes === true);

  return context.untilInterrupted(async (interruption) => {
    let done = 0;
    try {
      for await (const event of selection()) {
        if (done === total) break;
        if (interruption.aborted) {
          terminal.note('Interrupted. It is safe to run the command again.');
          return EXIT.unexpected;
        }
        if (obstacleOf(event) !== undefined) continue;
        const { key, ok, message } = await act(event);
        const result = { kind: ok ? kind : 'skipped', ...splitKey(key), message };
        terminal.print(options.json === true ? asJsonLine(result) : `${nameOf(result)}  ${printable(message)}`);
        isComplete &&= ok;
        if (ok && ++done % PROGRESS_EVERY === 0) terminal.note(`${done} of ${total}`);
      }
      if (isComplete && done < total) terminal.note(`No longer waiting: ${countOf(total - done)}.`);
      // `events park` is incomplete if it missed an event: that event may have been in the middle of an attempt, and
      // can fail again.
      return isComplete && (kind === 'queued' || done === total) ? EXIT.done : EXIT.unexpected;
    } finally {
      terminal.note(`${countOf(done)} ${kind}.`);
    }
  });
}

const EXIT_CODES = `
Exit codes:
  0  success
  1  error
  2  interrupted, or some events were skipped`;

const RETRY_HELP = `
The attempt runs only if the event is still waiting, so the command is safe to repeat. It does not count toward
maxAttempts, and if it fails, the scheduled retries continue unchanged. It needs event history.
${EXIT_CODES}

Examples:
  npx oncehook events retry --all --stack Webhooks
  npx oncehook events retry --source stripe --last 2h --rate 5 --yes
  npx oncehook events retry stripe evt_1PqZ`;

const PARK_HELP = `
An event whose attempt is running is skipped. A parked event stays parked until you redrive or replay it, or its
provider delivers it again. The command needs event history and the policy in the output HistoryPayloadPolicyArn.
${EXIT_CODES}

Examples:
  npx oncehook events park stripe evt_1PqZ --reason 'customer was deleted' --stack Webhooks
  npx oncehook events park --source stripe --type 'invoice.*' --yes`;
