/**
 * The soak test: runs rounds of deliveries and disruptions on one emulator with persistent tables, and audits the
 * result.
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { sha256Hex } from '../../../lambda/core/inbox/inbox-key.ts';
import type { LocalAws } from '../../../packages/local/emulator/local-aws.ts';
import { createChance } from '../../support/chance.ts';
import { type Audit, audit } from './audit.ts';
import { type Clients, createClients } from './clients.ts';
import { createTally, deliver, type Tally } from './deliver.ts';
import { disrupt, planDisruptions } from './disruptions.ts';
import { drain } from './drain.ts';
import { type ExternalApi, startExternalApi } from './external-api.ts';
import { startSweeping } from './outage.ts';
import { type PlannedEvent, planRun, type Size } from './plan.ts';
import { noteSentMessages } from './sent-messages.ts';
import { startDemoAws } from './start.ts';
import { readTotals } from './totals.ts';

/** One round of deliveries and disruptions. */
export interface Round {
  /** The seed that replays only this round. */
  readonly seed: string;
  readonly seconds: number;
  /** Requests that were sent again because they were not acknowledged. */
  readonly retries: number;
}

/** The audit result for all events and messages so far. */
export interface SoakResult {
  readonly audit: Audit;
  /** One line for each problem. Empty if the audit passes. */
  readonly problems: readonly string[];
}

export interface SoakOptions {
  readonly rounds: number;
  readonly seed: string;
  readonly signal: AbortSignal;
  /** Whether to drain and audit after every round, instead of only after the last. */
  readonly auditEachRound: boolean;
  readonly onRound?: (round: Round, result: SoakResult | undefined) => void;
}

const SIZE: Size = { events: 12, crashesARow: 0, zombies: 0, hopeless: 1, refused: 0, failingConsumers: 0 };

/** Short visibility timeouts, so that a killed process's messages reappear soon after their leases expire. */
const SCALE = { consumerSeconds: 6, outboxHiddenSeconds: 7, eventsHiddenSeconds: 4 };
const MAX_ATTEMPTS = 4;
/** Concurrent requests in each part of a round. The parts overlap. */
const AT_ONCE = 1;
/** The maximum instances per function, which limits the cold starts after each kill. */
const MAX_INSTANCES = 5;

/** How long deliveries are retried. DynamoDB is down for a few seconds, and longer on a slow machine. */
const PATIENCE_MS = 60_000;
/** Includes the minute that an event waits if its step is still being recorded at the time limit. */
const DRAIN_MS = 150_000;

/** @returns The first audit that found a problem, or else the last audit. `undefined` if the run was aborted. */
export async function runSoak(options: SoakOptions): Promise<SoakResult | undefined> {
  const dataDirectory = await mkdtemp(join(tmpdir(), 'oncehook-soak-'));
  const outside = await startExternalApi();
  try {
    const aws = await startDemoAws({
      dataDirectory,
      scale: SCALE,
      maxAttempts: MAX_ATTEMPTS,
      pool: { maxInstances: MAX_INSTANCES },
    });
    const clients = createClients(aws);
    const endSweeping = startSweeping(aws);
    try {
      return await runRounds(options, createSoak(aws, clients, outside, options.signal));
    } finally {
      await endSweeping();
      clients.destroy();
      await aws.stop();
    }
  } finally {
    await outside.close();
    await rm(dataDirectory, { recursive: true, force: true });
  }
}

async function runRounds(
  { rounds, seed, signal, auditEachRound, onRound = () => {} }: SoakOptions,
  { runRound, drainAndAudit }: Soak,
): Promise<SoakResult | undefined> {
  let result: SoakResult | undefined;
  for (let n = 1; n <= rounds; n += 1) {
    const round = await runRound(n === 1 ? seed : `${seed}/${n}`);
    result = auditEachRound || n === rounds ? await drainAndAudit() : undefined;
    if (signal.aborted) return undefined;
    onRound(round, result);
    // Stop at the first problem, because later rounds would only report it again.
    if (result !== undefined && result.problems.length > 0) break;
  }
  return result;
}

interface Soak {
  runRound(seed: string): Promise<Round>;
  /** Waits until all work is finished, and audits the result. */
  drainAndAudit(): Promise<SoakResult>;
}

function createSoak(aws: LocalAws, clients: Clients, outside: ExternalApi, signal: AbortSignal): Soak {
  const sent = noteSentMessages();
  aws.gateway.faults.use(sent.source);
  const events: PlannedEvent[] = [];
  const tallies: Tally[] = [];

  return {
    async runRound(seed) {
      const begun = Date.now();
      const chance = createChance(seed);
      const plan = planRun(chance, SIZE, `${sha256Hex(seed).slice(0, 8)}_`);
      const tally = createTally();
      events.push(...plan.events);
      tallies.push(tally);

      const disruptions = planDisruptions(chance);
      const sendings: Promise<void>[] = [];
      for (const [n, disruption] of disruptions.entries()) {
        const part = plan.deliveries.filter((_, place) => place % disruptions.length === n);
        sendings.push(
          deliver(part, tally, {
            apiUrl: aws.apiUrl,
            secrets: aws.secrets,
            outside: outside.url,
            atOnce: AT_ONCE,
            patienceMs: PATIENCE_MS,
            chance,
            signal,
          }),
        );
        await disrupt(aws, disruption);
      }
      await Promise.all(sendings);
      return { seed, seconds: (Date.now() - begun) / 1000, retries: tally.retries };
    },

    async drainAndAudit() {
      const isDrained = await drain(aws, clients, { limitMs: DRAIN_MS, signal });
      const totals = await readTotals(aws, clients, { sent: sent.bodies, outsideCalls: outside.calls });
      const found = audit(events, totals);
      const givenUp = tallies.reduce((sum, tally) => sum + tally.givenUp, 0);
      return {
        audit: found,
        problems: [
          ...(isDrained ? [] : [`the queues had not drained after ${DRAIN_MS / 1000} s`]),
          ...(givenUp === 0 ? [] : [`${givenUp} deliveries were never acknowledged`]),
          ...found.violations,
        ],
      };
    },
  };
}
