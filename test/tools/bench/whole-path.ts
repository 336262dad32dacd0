/**
 * Times what follows the receiver's usual path, in a small and a large project with default settings:
 * `node test/tools/bench/whole-path.ts`. `--seconds N` is the time for each project's rounds.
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

const { values } = parseArgs({ options: { seconds: { type: 'string', default: '40' } } });

/** The events after which an instance counts as warm. */
const WARM_UP = 3;

const folder = await mkdtemp(join(tmpdir(), 'oncehook-bench-'));
const aws = await startAwsStub(JSON.stringify({ stripe: [STRIPE_SECRET], github: [SECRET] }));
const { bundle, own, history } = await prepareFunctions(folder, aws);
aws.delay(DELAY_MS);

type Round = Readonly<Record<'cold' | 'warm', Awaited<ReturnType<typeof followEvent>>>>;

async function measure(project: string): Promise<readonly Round[]> {
  const bundles = bundle(project, `test/tools/bench/projects/${project}.ts`, false);
  const endsAt = performance.now() + Number(values.seconds) * 1000;
  const rounds: Round[] = [];
  do {
    const sides: Readonly<Record<Instance, Side>> = {
      inline: startSide(own(bundles, 'receive', history(false))),
      queued: startSide(own(bundles, 'receive', history(false))),
      work: startSide(own(bundles, 'work', history(false))),
      dispatch: startSide(own(bundles, 'dispatch')),
      consume: startSide(own(bundles, 'consume')),
    };
    const cold = await followEvent(sides, aws);
    for (let n = 1; n < WARM_UP; n++) await followEvent(sides, aws);
    rounds.push({ cold, warm: await followEvent(sides, aws) });
    for (const name of INSTANCES) await sides[name].end();
  } while (performance.now() < endsAt);
  return rounds;
}

const projects = [await measure('small'), await measure('large')];
aws.close();
await rm(folder, { recursive: true });

function print(what: string, ...figures: readonly ((round: Round) => number)[]): void {
  const [small = '', ...large] = projects.map((rounds) =>
    figures.map((figure) => `${estimate(rounds.map(figure)).middle.toFixed(0)} ms`).join(' / '),
  );
  printRow([what, '', small, 'varies'], large);
}

printHeading('CPU time of the initialization / the first invocation / a warm one', ['Small project', 'Large project']);
for (const [name, what] of [
  ['inline', '`receive`, inline source'],
  ['queued', '`receive`, queued source'],
  ['work', '`work`'],
  ['dispatch', '`dispatch`'],
  ['consume', '`consume`'],
] as const) {
  print(
    what,
    ({ cold }) => cold.runs[name].loadMs,
    ({ cold }) => cold.runs[name].cpuMs,
    ({ warm }) => warm.runs[name].cpuMs,
  );
}

printHeading(`Delay, cold / warm, with ${DELAY_MS} ms added to each request`, ['Small project', 'Large project']);
print(
  "from a commit to its consumer's call",
  ({ cold }) => cold.callMs,
  ({ warm }) => warm.callMs,
);
