import { setImmediate } from 'node:timers/promises';
import type { AwsStub, Sent } from './aws-stub.ts';
import { invoicePaid } from './invoice.ts';
import type { Programs } from './programs.ts';
import { FINE, repeat } from './repeat.ts';
import { type Side, startSide } from './side.ts';
import { eventsFor, inTurn, SIDES, type SideName, toBare, toPowertools } from './sides.ts';
import { sized } from './smallest.ts';

const KINDS = ['new', 'duplicate'] as const;
type Figure = `${SideName} ${(typeof KINDS)[number]}`;

/** The number of warm-up events, enough for V8 to optimize the hot code. */
export const WARM_UP = sized(300);
/** Events per side and round. */
export const EVENTS_PER_ROUND = 10;

/** A function's DynamoDB usage and log volume for one event. */
export interface Usage {
  readonly requests: number;
  readonly writeUnits: number;
  readonly logBytes: number;
}

/** Measures the cost of one event, both when it is new and when it is a duplicate. */
export async function measureSingleEvents(programs: Programs, aws: AwsStub, limitMs: number) {
  const sides = Object.fromEntries(SIDES.map((name) => [name, startSide(programs[name])])) as Record<SideName, Side>;
  await sides.oncehook.run([invoicePaid()]);
  const like = aws.takeSent();

  const asked: Partial<Record<Figure, Usage>> = {};
  for (const name of SIDES) {
    await sides[name].run(eventsFor(name, WARM_UP, like));
    const one = eventsFor(name, 1, like);
    for (const kind of KINDS) asked[`${name} ${kind}`] = await measureUsage(aws, sides[name], one);
  }

  const cpu = await repeat(
    limitMs,
    async (round) => {
      const times: Partial<Record<Figure, number>> = {};
      for (const name of inTurn(round)) {
        const some = eventsFor(name, EVENTS_PER_ROUND, like);
        for (const kind of KINDS) times[`${name} ${kind}`] = (await sides[name].run(some)).cpuMs / EVENTS_PER_ROUND;
      }
      aws.takeSent();
      return times as Record<Figure, number>;
    },
    { ...toBare(KINDS), ...toPowertools(KINDS, ['oncehook']) },
    FINE,
  );
  for (const name of SIDES) await sides[name].end();
  return { ...cpu, asked: asked as Record<Figure, Usage> };
}

async function measureUsage(aws: AwsStub, side: Side, one: readonly object[]): Promise<Usage> {
  aws.takeSent();
  side.takeLogBytes();
  await side.run(one);
  // Log output written before the response can reach this process after it.
  await setImmediate();
  const sent = aws.takeSent();
  return {
    requests: sent.length,
    writeUnits: sent.reduce((sum, request) => sum + writeUnitsOf(request), 0),
    logBytes: side.takeLogBytes(),
  };
}

/** All items here are under 1 KB, so a write costs one unit, or two in a transaction. */
function writeUnitsOf({ action, input }: Sent): number {
  if (action === 'GetItem') return 0;
  return action === 'TransactWriteItems' ? 2 * (input['TransactItems'] as readonly unknown[]).length : 1;
}
