/** Compares Oncehook with Powertools on larger bodies, and on a batch. */
import type { AwsStub } from './aws-stub.ts';
import { list } from './events.ts';
import { invoicePaid } from './invoice.ts';
import { workThrough } from './long-lists.ts';
import type { Programs } from './programs.ts';
import { repeat } from './repeat.ts';
import { DELAY_MS } from './response-times.ts';
import { startSide } from './side.ts';
import { toPowertools } from './sides.ts';
import { sized } from './smallest.ts';

/** The invoice lines that give each size, and the events of a round. */
export const BODIES = {
  '20 KB': { lines: 11, count: 10 },
  '200 KB': { lines: 131, count: 5 },
  '2 MB': { lines: 1330, count: 2 },
} as const;

export const BATCH_LENGTH = 100;

const KINDS = ['response', 'CPU'] as const;
const NAMES = ['byDefault', 'oncehook', 'powertools'] as const;
type Figure<Name extends string> = `${Name} ${(typeof KINDS)[number]}`;

/** Rounds before the measurement, in which V8 optimizes the hot code. */
const WARM_UP_ROUNDS = sized(10);

/** Measures the response time and the CPU time of a new event with this body, in milliseconds. */
export async function measureBody(programs: Programs, aws: AwsStub, limitMs: number, size: keyof typeof BODIES) {
  const { lines, count } = BODIES[size];
  const sides = NAMES.map((name) => ({ name, side: startSide(programs[name]) }));

  async function round(n: number) {
    const times: Partial<Record<Figure<(typeof NAMES)[number]>, number>> = {};
    for (const { name, side } of n % 2 === 0 ? sides : sides.toReversed()) {
      const { elapsedMs, cpuMs } = await side.run(Array.from({ length: count }, () => invoicePaid({ lines })));
      times[`${name} response`] = elapsedMs / count;
      times[`${name} CPU`] = cpuMs / count;
      aws.takeSent();
      if (aws.takeMessages().length > 0) throw new Error(`${name} did not finish its events inline`);
    }
    return times as Required<typeof times>;
  }

  for (let n = 0; n < WARM_UP_ROUNDS; n++) await round(n);
  aws.delay(DELAY_MS);
  const measured = await repeat(limitMs, round, toPowertools(KINDS, ['byDefault', 'oncehook']));
  aws.delay(0);
  for (const { side } of sides) await side.end();
  return measured;
}

/** The same for one batch. Oncehook responds once the batch is queued, and its CPU time includes the worker's. */
export async function measureBatch(programs: Programs, aws: AwsStub, limitMs: number) {
  const receive = startSide(programs.receiveLists);
  const work = startSide(programs.workLists);
  const powertools = startSide(programs.powertoolsLists);

  async function round(): Promise<Record<Figure<'byDefault' | 'powertools'>, number>> {
    aws.delay(DELAY_MS);
    const theirs = await powertools.run([list(BATCH_LENGTH)]);
    const ours = await receive.run([list(BATCH_LENGTH)]);
    aws.delay(0);
    return {
      'powertools response': theirs.elapsedMs,
      'powertools CPU': theirs.cpuMs,
      'byDefault response': ours.elapsedMs,
      'byDefault CPU': ours.cpuMs + (await workThrough(work, aws)),
    };
  }

  for (let n = 0; n < WARM_UP_ROUNDS; n++) await round();
  const measured = await repeat(limitMs, round, toPowertools(KINDS, ['byDefault']));
  for (const side of [receive, work, powertools]) await side.end();
  return measured;
}
