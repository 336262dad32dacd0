import type { AwsStub } from './aws-stub.ts';
import { invoicePaid } from './invoice.ts';
import type { Programs } from './programs.ts';
import { FINE, repeat } from './repeat.ts';
import { startSide } from './side.ts';
import { eventsFor, inTurn, type SideName, toBare, toPowertools } from './sides.ts';

const KINDS = ['start', 'first'] as const;
type Figure = `${SideName | 'byDefault' | 'powertoolsSecret'} ${(typeof KINDS)[number]}`;

/**
 * Measures the CPU time of a fresh process: for loading the function plus its first response, and for that response
 * only.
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
      for (const name of ['byDefault', 'powertoolsSecret', ...inTurn(round)] as const) {
        const fresh = startSide(programs[name]);
        const { loadMs, cpuMs } = await fresh.run(eventsFor(name, 1, like));
        times[`${name} start`] = loadMs + cpuMs;
        times[`${name} first`] = cpuMs;
        await fresh.end();
      }
      return times as Record<Figure, number>;
    },
    {
      ...toBare(KINDS),
      ...toPowertools(KINDS, ['byDefault', 'oncehook']),
      'byDefault ÷ with a secret': ['byDefault start', 'powertoolsSecret start'],
      'oncehook ÷ with a secret': ['oncehook start', 'powertoolsSecret start'],
    },
    FINE,
  );
}
