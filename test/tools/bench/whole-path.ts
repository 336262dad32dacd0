/**
 * Times what follows the receiver's usual path, in a small and a large project with default settings:
 * `node test/tools/bench/whole-path.ts`. `--seconds N` is the time for each project's cold starts.
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { startAwsStub } from './aws-stub.ts';
import { printHeading, printRow } from './budget.ts';
import { SECRET } from './events.ts';
import { followEvent, INSTANCES, type Instance } from './follow-event.ts';
import { STRIPE_SECRET } from './invoice.ts';
import { prepareFunctions } from './programs.ts';
import { estimate } from './repeat.ts';
import { DELAY_MS } from './response-times.ts';
import { type Side, startSide } from './side.ts';
import { sized } from './smallest.ts';

const { values } = parseArgs({ options: { seconds: { type: 'string', default: '30' } } });

/** The events after which an instance counts as warm. As many more are then measured. */
const WARM_UP = sized(20);

const folder = await mkdtemp(join(tmpdir(), 'oncehook-bench-'));
const aws = await startAwsStub(JSON.stringify({ stripe: [STRIPE_SECRET], github: [SECRET] }));
const { bundle, own, history } = await prepareFunctions(folder, aws);
aws.delay(DELAY_MS);

type Followed = Awaited<ReturnType<typeof followEvent>>;

/** Starts new instances, and follows events through them one after another. */
async function follow(bundles: string, count: number): Promise<readonly Followed[]> {
  const sides: Readonly<Record<Instance, Side>> = {
    inline: startSide(own(bundles, 'receive', history(false))),
    queued: startSide(own(bundles, 'receive', history(false))),
    work: startSide(own(bundles, 'work', history(false))),
    dispatch: startSide(own(bundles, 'dispatch')),
    consume: startSide(own(bundles, 'consume')),
  };
  const followed: Followed[] = [];
  while (followed.length < count) followed.push(await followEvent(sides, aws));
  for (const name of INSTANCES) await sides[name].end();
  return followed;
}

async function measure(project: string): Promise<Readonly<Record<'cold' | 'warm', readonly Followed[]>>> {
  const bundles = bundle(project, `test/tools/bench/projects/${project}.ts`, false);
  const endsAt = performance.now() + Number(values.seconds) * 1000;
  const cold: Followed[] = [];
  do cold.push(...(await follow(bundles, 1)));
  while (performance.now() < endsAt);
  return { cold, warm: (await follow(bundles, 2 * WARM_UP)).slice(WARM_UP) };
}

const projects = [await measure('small'), await measure('large')];
aws.close();
await rm(folder, { recursive: true });

type Figure = readonly [state: 'cold' | 'warm', read: (followed: Followed) => number];

function print(what: string, ...figures: readonly Figure[]): void {
  const [small = '', ...large] = projects.map((project) =>
    figures.map(([state, read]) => `${estimate(project[state].map(read)).middle.toFixed(0)} ms`).join(' / '),
  );
  printRow([what, '', small, 'varies'], large);
}

printHeading('CPU time of the initialization / the first invocation / a warm one', ['Small project', 'Large project']);
for (const [name, what] of [
  ['inline', 'Receiver, inline source'],
  ['queued', 'Receiver, queued source'],
  ['work', 'Worker'],
  ['dispatch', 'Dispatcher'],
  ['consume', 'Consumer'],
] as const) {
  const cpuMs = ({ runs }: Followed): number => runs[name].cpuMs;
  print(what, ['cold', ({ runs }) => runs[name].loadMs], ['cold', cpuMs], ['warm', cpuMs]);
}

printHeading(`Delay, cold / warm, with ${DELAY_MS} ms added to each request`, ['Small project', 'Large project']);
for (const [delay, what] of [
  ['callMs', "From a commit to its consumer's call"],
  ['thirdCallMs', 'To the third call of a chain'],
] as const) {
  print(what, ['cold', (followed) => followed[delay]], ['warm', (followed) => followed[delay]]);
}
