/** A step's `alreadyDone` in the `prepare` of a SQL handler or consumer. */
import { describe, expect, it } from 'vitest';
import { defineSources, type Handler, standardWebhooks, type Work } from '../../../lambda/oncehook.ts';
import * as entry from '../../../lambda/postgres.ts';
import { useServers } from '../../support/postgres/conformance.ts';
import { resetDatabase, runSql } from '../../support/postgres/fixture.ts';
import { PG } from '../../support/postgres/libraries.ts';
import { createPipeline } from '../../support/postgres/pipeline.ts';
import { urlOf } from '../../support/postgres/servers.ts';
import { sdkError } from '../../support/protocol.ts';

const servers = useServers();

type Prepare = (input: unknown, work: Pick<Work, 'step'>) => Promise<unknown>;

/** Each event, or its message in a limited topic, runs `prepare` and then adds one to a balance. */
async function anInvoicer(kind: 'event' | 'message', prepare: Prepare) {
  await resetDatabase(servers());
  const db = entry.postgres(() => PG.open(entry, { connectionString: urlOf(servers().port), max: 2 }));
  const apply = async (_input: unknown, work: { readonly tx: Parameters<typeof PG.credit>[0] }, _prepared: unknown) =>
    void (await PG.credit(work.tx, 'ann', 1));
  const emit: Handler = async (_event, work) => work.emit('invoice', {});
  const paid = kind === 'event' ? db.handler({ prepare, apply }) : emit;
  const pipeline = await createPipeline(
    defineSources({ shop: { provider: standardWebhooks(), on: { paid } } }),
    db.consumer({ invoice: { rateLimit: { perSecond: 1 / 5 }, handle: { prepare, apply } } }),
    undefined,
    { invocationMs: 30_000 },
  );
  return {
    ...pipeline,
    /** Delivers the events, and returns the balance two minutes later. */
    async run(ids: string): Promise<unknown> {
      for (const id of ids) await pipeline.deliver('shop', id, { type: 'paid' });
      for (let seconds = 0; seconds < 120; seconds += 5) {
        pipeline.advance(5000);
        for (const job of await pipeline.poll()) await job();
      }
      return (await runSql(servers(), 'select balance from accounts'))[0]?.['balance'];
    },
  };
}

/** An API that lists an invoice only 55 seconds after it has created it. */
function aSlowList(now: () => number) {
  const invoices: number[] = [];
  return {
    invoices,
    issue: async () => invoices.push(now()),
    alreadyDone: async () => (invoices.some((at) => now() - at >= 55_000) ? 1 : undefined),
  };
}

describe.each(['event', 'message'] as const)("the retry of a SQL %s waits a minute for its step's lookup", (kind) => {
  it("if DynamoDB has refused the step's record", async () => {
    const { invoices, issue, alreadyDone } = aSlowList((): number => shop.now());
    const shop = await anInvoicer(kind, (_input, work) => work.step('invoice', issue, { alreadyDone }));
    shop.stage.intercept(({ input }) =>
      shop.now() === invoices[0] && JSON.stringify(input).includes('"#step"')
        ? { before: sdkError('ThrottlingException') }
        : undefined,
    );

    expect([await shop.run('a'), invoices.length]).toEqual([1, 1]);
  });
});
