import type { AwsStub } from './aws-stub.ts';
import { invoicePaid } from './invoice.ts';
import type { Programs } from './programs.ts';
import { FINE, repeat } from './repeat.ts';
import { startSide } from './side.ts';
import { eventsFor, SIDES, toBare, toPowertools } from './sides.ts';

const KINDS = ['start', 'first'] as const;
const NAMES = ['withEffects', 'byDefault', 'powertoolsSecret', ...SIDES] as const;
type Figure = `${(typeof NAMES)[number]} ${(typeof KINDS)[number]}`;

/**
 * Measures the CPU time of a fresh process: for loading the function plus its first response, and for that response
 * only. The peer is the Powertools program that reads its secret during initialization, as Oncehook does. The other one
 * would run the SDK's code for the first time during its response, which flatters Oncehook.
 */
export async function measureColdStarts(programs: Programs, aws: AwsStub, limitMs: number) {
  aws.takeSent();
  const side = startSide(programs.oncehook);
  await side.run([invoicePaid()]);
  await side.end();
  const like = aws.takeSent();
  return repeat(
    limitMs,
    async (round) => {
      const times: Partial<Record<Figure, number>> = {};
      for (const name of round % 2 === 0 ? NAMES : NAMES.toReversed()) {
        const fresh = startSide(programs[name]);
        const { loadMs, cpuMs } = await fresh.run(eventsFor(name, 1, like));
        times[`${name} start`] = loadMs + cpuMs;
        times[`${name} first`] = cpuMs;
        await fresh.end();
      }
      return times as Record<Figure, number>;
    },
    {
      ...toBare(['start']),
      ...toPowertools(KINDS, ['byDefault', 'oncehook', 'withEffects'], 'powertoolsSecret'),
      'byDefault start ÷ without a secret': ['byDefault start', 'powertools start'],
    },
    FINE,
  );
}
