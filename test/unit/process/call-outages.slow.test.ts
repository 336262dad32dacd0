/** Random outages of 60 hours at an API that forgets a key after 24, while an operator redrives without any flag. */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { type Handler, hours, type MessageHandler, onceConsumer } from '../../../lambda/oncehook.ts';
import { aMailer } from '../../support/history/a-mailer.ts';

const REFUSALS = ['401', '429', 'no connection'] as const;
const ACTING = ['503 after acting', 'timeout', 'lost response', 'crash after acting'] as const;
const FAULTS = [...REFUSALS, '503', 'crash', ...ACTING] as const;
type Fault = (typeof FAULTS)[number];

const ERRORS: Partial<Record<Fault, object>> = {
  'no connection': { cause: { code: 'ECONNREFUSED' } },
  timeout: { name: 'TimeoutError' },
  'lost response': { cause: { code: 'ECONNRESET' } },
};

/** The outage has 20 periods of three hours. A step without `oneRequest` makes a second request after its payment. */
const PERIODS = 20;

const outages = (faults: readonly Fault[]) =>
  fc.record({
    kind: fc.constantFrom('event', 'message'),
    phases: fc.array(fc.tuple(fc.constantFrom(...faults), fc.integer({ min: 1, max: 12 })), { minLength: 1 }),
    redrives: fc.uniqueArray(fc.nat(PERIODS), { maxLength: 3 }),
  });

type Outage = ReturnType<typeof outages> extends fc.Arbitrary<infer Value> ? Value : never;

async function survive({ kind, phases, redrives }: Outage, oneRequest: boolean) {
  const faults = phases.flatMap(([fault, periods]) => Array<Fault>(periods).fill(fault));
  const api = { fault: faults[0], payouts: 0, keys: new Map<string, number>() };
  let crash = Promise.withResolvers<void>();
  async function pay(key: string): Promise<void> {
    const { fault } = api;
    const acts = fault === undefined || !oneRequest || ACTING.some((each) => each === fault);
    if (acts && m.clock.now() - (api.keys.get(key) ?? -Infinity) >= hours(24)) {
      api.payouts += 1;
      api.keys.set(key, m.clock.now());
    }
    if (fault?.startsWith('crash')) await new Promise(() => crash.resolve());
    if (fault !== undefined)
      throw Object.assign(new Error(fault), ERRORS[fault] ?? { status: Number.parseInt(fault, 10) });
  }
  const paid: MessageHandler & Handler = (_given: unknown, work: Parameters<MessageHandler>[1]) =>
    work.step('pay', pay, { oneRequest });
  const retryFor = hours(20);
  const m = await aMailer({ consumer: onceConsumer({ receipt: paid }, { retryFor }) });
  if (kind === 'event') m.release('paying', { on: { paid }, retryFor, process: 'queued' });
  const queue = kind === 'event' ? '' : ' --queue outbox';

  await m.pay('e1');
  // The last redrives follow the recovery. The first of them may only turn a crash into a doubt.
  for (let period = 0; period < PERIODS + 3; period += 1) {
    api.fault = period < PERIODS ? (faults[period] ?? faults.at(-1)) : undefined;
    if (period >= PERIODS || redrives.includes(period)) await m.run(`dlq redrive --all --yes${queue}`);
    crash = Promise.withResolvers();
    await Promise.race([m.pass(1), crash.promise]);
    m.clock.advance(hours(3) - 60_000);
  }
  const isApplied = (await m.stage.items('inbox')).every(({ status }) => status === 'processed');
  return { payouts: api.payouts, isApplied, parked: (await m.json(`dlq list${queue}`)).length };
}

it('no step acts twice, and its work ends as applied or parked', async () => {
  await fc.assert(
    fc.asyncProperty(outages(FAULTS), fc.boolean(), async (outage, oneRequest) => {
      const { payouts, isApplied, parked } = await survive(outage, oneRequest);

      expect(isApplied ? [1] : [0, 1]).toContain(payouts);
      expect(parked).toBe(isApplied ? 0 : 1);
    }),
    { numRuns: 40 },
  );
});

it('with oneRequest, refusals alone need no override', async () => {
  await fc.assert(
    fc.asyncProperty(outages(REFUSALS), async (outage) => {
      expect(await survive(outage, true)).toEqual({ payouts: 1, isApplied: true, parked: 0 });
    }),
    { numRuns: 10 },
  );
});
