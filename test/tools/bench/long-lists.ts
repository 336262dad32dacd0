import type { AwsStub } from './aws-stub.ts';
import { list } from './events.ts';
import type { Programs } from './programs.ts';
import { repeat } from './repeat.ts';
import { type Side, startSide } from './side.ts';
import { sized } from './smallest.ts';

export const LENGTHS = [1, 100, 1000, 5000] as const;
type Length = (typeof LENGTHS)[number];
type Figure = `${'receive' | 'work'} ${Length}`;

/**
 * Small batches are repeated until they total this many events, so that their measurement also includes the runtime's
 * periodic work, such as garbage collection.
 */
const LEAST_EVENTS = 300;

/** Passes the worker every queued message, including those that it queues itself. Returns its CPU time. */
export async function workThrough(work: Side, aws: AwsStub): Promise<number> {
  let cpuMs = 0;
  for (let messages = aws.takeMessages(); messages.length > 0; messages = aws.takeMessages()) {
    const ran = await work.run(messages.map((record) => ({ Records: [record] })));
    cpuMs += ran.cpuMs;
    aws.takeSent();
  }
  return cpuMs;
}

/** Measures the CPU time per event of a batch delivery, in the receive function and in the worker. */
export async function measureLongLists(programs: Programs, aws: AwsStub, limitMs: number) {
  const receive = startSide(programs.receiveLists);
  const work = startSide(programs.workLists);

  async function measure(length: Length): Promise<readonly [number, number]> {
    const lists = Array.from({ length: Math.ceil(LEAST_EVENTS / length) }, () => list(Math.ceil(sized(length))));
    const { cpuMs } = await receive.run(lists);
    const events = lists.length * length;
    return [cpuMs / events, (await workThrough(work, aws)) / events];
  }

  await measure(100);
  const measured = await repeat(
    limitMs,
    async (round) => {
      const times: Partial<Record<Figure, number>> = {};
      for (const length of round % 2 === 0 ? LENGTHS : LENGTHS.toReversed()) {
        [times[`receive ${length}`], times[`work ${length}`]] = await measure(length);
      }
      return times as Record<Figure, number>;
    },
    { receive: ['receive 5000', 'receive 100'], work: ['work 5000', 'work 100'] },
  );
  await receive.end();
  await work.end();
  return measured;
}
