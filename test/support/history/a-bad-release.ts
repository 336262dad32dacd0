import { hours } from '../../../lambda/core/time.ts';
import {
  defineSources,
  type Handler,
  type HandlerOptions,
  type Source,
  type SourceDefinition,
} from '../../../lambda/oncehook.ts';
import { TABLES } from '../config.ts';
import { shopPreset } from '../flows/a-receiver.ts';
import { createTestSystem } from './test-system.ts';

/** Adds `amount` to the account that is named after the event. */
export const credit =
  (amount: number): Handler =>
  async (event, work) => {
    const add = { UpdateExpression: 'ADD balance :amount', ExpressionAttributeValues: { ':amount': amount } };
    work.write({ Update: { TableName: TABLES.accounts, Key: { accountId: event.id }, ...add } });
    return { customer: 'cus_7' };
  };

type Definition = Partial<SourceDefinition<Readonly<Record<string, unknown>>>>;

/** The receiver, worker and CLI with history, and a source `ledger` that the test deploys in named releases. */
export async function aLedger(options: Parameters<typeof createTestSystem>[0] = {}) {
  const tags = ({ body }: { readonly body: unknown }): string[] => [Object(body).customer];
  const define = (definition: Definition, handlerOptions?: HandlerOptions) =>
    defineSources({ ledger: { provider: shopPreset(), on: { paid: credit(1) }, tags, ...definition } }, handlerOptions);
  const h = await createTestSystem({ ...options, sources: define({}) });
  const deployed = (await h.deployment.sources()) as Map<string, Source>;
  return {
    ...h,
    release(name: string, definition: Definition = {}, handlerOptions?: HandlerOptions): void {
      for (const [key, source] of define(definition, handlerOptions)) deployed.set(key, source);
      h.setRelease(name);
      h.inspection.workEnvironment = async () => ({ ONCEHOOK_DEDUP_WINDOW_DAYS: '14', ONCEHOOK_RELEASE: name });
    },
    async pay(...ids: readonly string[]): Promise<void> {
      for (const id of ids) await h.deliver(id, 'paid', {}, 'ledger');
    },
    /** Runs a command in the project, where it can load the application's code. */
    async runInProject(line: string) {
      const operator = h.operate();
      Object.assign(operator.context, { loadSources: async () => deployed });
      const code = await operator.run(...line.split(' '));
      return { code, printed: operator.printed, notes: operator.noted.join('\n') };
    },
    /** Runs a command whose `step`th request, and every later one, is never sent. Searches are not counted. */
    async runKilledAt(step: number, line: string): Promise<'killed' | 'finished'> {
      const { promise: killed, resolve } = Promise.withResolvers<'killed'>();
      let requests = 0;
      const isDead = (): boolean => {
        if (++requests >= step) resolve('killed');
        return requests >= step;
      };
      h.stage.intercept(({ name }) =>
        !/Query|BatchGet/.test(name) && isDead() ? { wait: new Promise(() => {}) } : undefined,
      );
      h.queues.before = () => {
        if (isDead()) throw new Error('killed');
      };
      const ended = await Promise.race([
        killed,
        h.run(line).then(
          () => 'finished' as const,
          () => 'killed' as const,
        ),
      ]);
      h.stage.intercept(() => undefined);
      h.queues.before = () => {};
      return ended;
    },
    balances: async (): Promise<Record<string, unknown>> =>
      Object.fromEntries((await h.stage.items('accounts')).map(({ accountId, balance }) => [accountId, balance])),
  };
}

export const TENFOLD: Definition = { repairs: { tenfold: { paid: credit(-9) } } };

/** The release `bad` has credited `b1` and `b2` tenfold, between two correct releases. A repair is deployed. */
export async function aBadRelease(fixed: Definition = TENFOLD) {
  const h = await aLedger();
  h.release('good');
  await h.pay('before');
  h.release('bad', { on: { paid: credit(10) } });
  await h.pay('b1', 'b2');
  h.release('fixed', fixed);
  await h.pay('after');
  return h;
}

/** The release `bad` has recorded a step of `e1` and then failed. The deployed release commits at the next attempt. */
export async function aStepOfABadRelease() {
  const h = await aLedger();
  const paid: Handler = async (_event, work) => {
    await work.step('grant', async () => 1000);
    throw new Error('down');
  };
  h.release('bad', { on: { paid } });
  await h.pay('e1');
  h.release('fixed', { on: { paid: (_event, work) => work.step('grant', async () => {}) }, ...TENFOLD });
  return {
    ...h,
    async retry(): Promise<void> {
      h.clock.advance(hours(1));
      await h.workAll();
    },
  };
}
