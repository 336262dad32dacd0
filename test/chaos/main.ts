/** `npm run demo`: the command-line entry point of the proof run. */
import { randomBytes } from 'node:crypto';
import { Command, InvalidArgumentError, Option } from 'commander';
import { UserError } from '../../lambda/core/user-error.ts';
import { GUARDS, type Guard } from './guards.ts';
import { fullSize, LEAST_EVENTS } from './plan.ts';
import { startProgress } from './progress.ts';
import { prove } from './prove.ts';
import { printRun, summarise } from './report.ts';

/** Concurrent requests from the provider. Each needs its own function instance. */
const AT_ONCE = 16;

/** Longer than the four-second lease, so that another worker takes over the event first. */
const HELD_MS = 7500;

/** Long enough for several consecutive leases. */
const PATIENCE_MS = 45_000;

/** Shorter, because with a guard removed many deliveries are never acknowledged and the run would wait for each. */
const PATIENCE_WITHOUT_GUARD_MS = 6000;

const LEAST_CRASHES = 10;

/** The sweep ignores messages younger than five seconds, so it sends those from the outage's first three seconds. */
const OUTAGE = { afterMs: 6000, forMs: 8000 };

/** Each blackout lasts ten seconds, and the redriven event takes as long again to be parked. */
const BLACKOUTS = 2;

/** Slightly longer than the retries of a write that DynamoDB does not respond to. */
const WORK_SECONDS = 15;

/** Long enough for a slow machine to consume a batch of ten messages, some of which hit a fault. */
const SCALE = { consumerSeconds: 12, outboxHiddenSeconds: 15, eventsHiddenSeconds: 18 };

/** One more attempt than a recoverable event needs if it hits no other fault. */
const MAX_ATTEMPTS = 5;

/** Killing the work function hides its message for 18 seconds, and that can happen to a message several times. */
const DRAIN_MS = 90_000;

/** Shorter, because with a guard removed the queues may never drain. */
const DRAIN_WITHOUT_GUARD_MS = 45_000;

interface Options {
  readonly seed: string;
  readonly events: number;
  readonly break?: Guard;
  readonly reconcile: boolean;
}

const { seed, events, break: without, reconcile: reconciles } = readOptions();
/** Without these two guards the queues still drain normally. */
const isPatient = without === undefined || without === 'redrive' || without === 'history';
const stopping = new AbortController();
process.on('SIGINT', () => stopping.abort());
process.on('SIGTERM', () => stopping.abort());

try {
  const run = await prove({
    seed,
    size: fullSize(events),
    without: without === undefined ? [] : [without],
    atOnce: AT_ONCE,
    heldMs: HELD_MS,
    patienceMs: isPatient ? PATIENCE_MS : PATIENCE_WITHOUT_GUARD_MS,
    outage: OUTAGE,
    blackouts: BLACKOUTS,
    workSeconds: WORK_SECONDS,
    scale: SCALE,
    maxAttempts: MAX_ATTEMPTS,
    drainMs: isPatient ? DRAIN_MS : DRAIN_WITHOUT_GUARD_MS,
    reconciles,
    leastCrashes: without === undefined ? LEAST_CRASHES : 0,
    signal: stopping.signal,
    onStage: console.log,
    onDeliveries: (look) =>
      startProgress(() => {
        const { plan, tally, crashes, backlog } = look();
        const onTheWay =
          backlog === undefined
            ? ''
            : `, ${backlog.events} events and ${backlog.owed + backlog.outbox} messages pending`;
        return {
          done: tally.acknowledged + tally.givenUp,
          of: plan.deliveries.length,
          note: `${crashes} crashes, ${tally.retries} redeliveries${onTheWay}`,
        };
      }),
  });
  if (run === undefined) {
    console.log('stopped');
    process.exitCode = 130;
  } else {
    printRun(run, console.log);
    process.exitCode = summarise(run).violations === 0 ? 0 : 1;
  }
} catch (error) {
  if (!(error instanceof UserError)) throw error;
  console.error(`oncehook: ${error.message}`);
  process.exitCode = 1;
}

function readOptions(): Options {
  const wholeNumber = (text: string): number => {
    const number = Number(text);
    if (!/^\d+$/.test(text) || number < LEAST_EVENTS || number > 100_000) {
      throw new InvalidArgumentError(`a whole number from ${LEAST_EVENTS} to 100000.`);
    }
    return number;
  };
  return new Command('npm run demo --')
    .description(
      'Injects duplicates, crashes and outages, then checks that each event was applied once and each message consumed once.',
    )
    .option(
      '--seed <text>',
      'repeat the plan of an earlier run, whose last line has its seed',
      randomBytes(4).toString('hex'),
    )
    .option('--events <n>', `number of events, at least ${LEAST_EVENTS}`, wholeNumber, LEAST_EVENTS)
    .addOption(
      new Option('--break <guard>', 'remove one guard from the code; the run should then fail').choices(GUARDS),
    )
    .option('--no-reconcile', 'do not recover the events that Stripe dropped; the run should then fail')
    .addHelpText(
      'after',
      `
Exit codes: 0 every event was applied once or is parked, 1 it was not, 130 stopped.

Examples:
  npm run demo
  npm run demo -- --seed 1f2e3d4c
  npm run demo -- --events 1000
  npm run demo -- --break fence`,
    )
    .parse()
    .opts<Options>();
}
