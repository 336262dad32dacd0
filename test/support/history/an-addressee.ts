import { hours } from '../../../lambda/core/time.ts';
import type { Handler } from '../../../lambda/oncehook.ts';
import { SHOP } from '../flows/a-receiver.ts';
import { addTo, CURRENT, type Runtime, releaseOn } from '../releases/two-releases.ts';
import { ANN, anUntaggedMailer } from './a-buyer.ts';

/** No payload has it. Steps look it up, and errors quote it. */
export const STREET = '12 Elm Street';

export const PAID = { id: 'e1', type: 'paid', email: ANN, customer: 'cus_ann' };

type Stage = 'paid' | 'receipt';

/**
 * A payment of the source `ledger` is credited after the step `contact`. Its receipt is mailed after the step `render`.
 *
 * @param definition Changes the source, which tags an event with its customer.
 */
export async function anAddressee(definition: object = {}, historyDays = 30) {
  const stack = await anUntaggedMailer();
  const code = { broken: [] as Stage[], down: [] as Stage[], calls: [] as string[] };
  const lookUp = (step: string) => async () => {
    code.calls.push(step);
    return STREET;
  };
  function check(stage: Stage, street: string, { Permanent }: Runtime): void {
    if (code.broken.includes(stage)) throw new Permanent(`${street} is unknown`);
    if (code.down.includes(stage)) throw new Error(`503 for ${street}`);
  }
  const sources = (runtime: Runtime) => {
    const paid: Handler = async ({ id }, work) => {
      check('paid', await work.step('contact', lookUp('contact')), runtime);
      work.write(addTo(id, 1));
      work.emit('receipt', { id });
    };
    const tags = ({ body }: { readonly body: unknown }) => [Object(body).customer];
    return runtime.defineSources({ ledger: { provider: runtime.hmac(SHOP), on: { paid }, tags, ...definition } });
  };
  const consumer = (runtime: Runtime) =>
    runtime.onceConsumer(async (_message, work) => {
      check('receipt', await work.step('render', lookUp('render')), runtime);
      code.calls.push('mail');
    });
  stack.deploySources(sources(CURRENT));
  const on = (runtime: Runtime) => releaseOn(stack, runtime, { sources, consumer, historyDays });
  const current = on(CURRENT);
  return {
    ...stack,
    code,
    on,
    current,
    /** Parks Ann's payment or its receipt, and then removes the cause. */
    async park(stage: Stage, release = current): Promise<void> {
      code.broken = [stage];
      await release.deliver('ledger', PAID);
      await release.pass(hours(0.1));
      code.broken = [];
    },
    discard: (stage: Stage, release = current) =>
      release.run(`dlq discard ${stage === 'paid' ? '--id e1' : '--queue outbox --all'} --reason wrong --yes`),
    /** Lets the days pass, with history's cleanup after each part of a day. */
    async wait(days: number, part = 1): Promise<void> {
      for (let passed = 0; passed < days; passed += part) await stack.passDays(part);
    },
  };
}
