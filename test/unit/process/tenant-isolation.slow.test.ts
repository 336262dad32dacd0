import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { hours, plus } from '../../../lambda/core/time.ts';
import { createConsumeFunction } from '../../../lambda/entry/consume-function.ts';
import { createSweepFunction } from '../../../lambda/entry/outbox-functions.ts';
import { defineSources, type Handler, hmac, onceConsumer, type Work } from '../../../lambda/oncehook.ts';
import { createRecorder } from '../../../packages/local/testing/recorder.ts';
import { CONFIG } from '../../support/config.ts';
import { SHOP } from '../../support/flows/a-receiver.ts';
import { createReceiver } from '../../support/receiver.ts';
import type { Effect, JournalStore } from '../../support/tenant-isolation/application.ts';
import { checkIsolation } from '../../support/tenant-isolation/check-isolation.ts';
import { DISGUISES, TENANT_PAIRS } from '../../support/tenant-isolation/scripts.ts';

function append({ write }: Pick<Work, 'write'>, { owner, line }: Effect): void {
  write({
    Update: {
      TableName: 'journal',
      Key: { owner },
      UpdateExpression: 'SET entries = list_append(if_not_exists(entries, :none), :line)',
      ExpressionAttributeValues: { ':none': [], ':line': [line] },
    },
  });
}

const DYNAMODB: JournalStore = {
  handler: (prepare) => async (event, work) => {
    const effect = await prepare(event, work);
    append(work, effect);
    for (const message of effect.messages) work.emit(...message);
  },
  consumer: (prepare) => async (message, work) => append(work, await prepare(message, work)),
  reset: async () => {},
  read: async (owner, dynamodb) => dynamodb.run('GetItem', { TableName: 'journal', Key: { owner: { S: owner } } }),
};

it('with DynamoDB handlers, each tenant ends exactly as it would alone', () => checkIsolation(DYNAMODB, 3));

/** Emits a message for each delivery, and runs the consumer on a FIFO queue. It fails for the first message. */
async function consumeInGroups(deliveries: readonly (readonly [tenant: string | undefined, group: string])[]) {
  const paid: Handler<{ id: string; group: string }> = async ({ body }, work) =>
    work.emit('receipt', Number(body.id), { group: body.group });
  const own = { provider: hmac(SHOP), on: { paid } };
  const sources = defineSources({ own, shop: { ...own, findTenant: (id) => ({ id, secrets: id }) } });
  const { clock, queues, stage, sendSigned } = await createReceiver(sources, { own: ['secret'] });
  const config = { ...CONFIG, outboxQueueUrl: `${CONFIG.outboxQueueUrl}.fifo`, outboxFifo: true, sweepAfterSeconds: 0 };
  const parts = { clock, dynamodb: stage.client, sqs: queues.client, telemetry: createRecorder(() => {}) };
  const invocation = () => ({ endsAt: plus(clock.now(), 60_000), signal: new AbortController().signal });
  for (const [id, [tenant, group]] of deliveries.entries()) {
    const body = JSON.stringify({ id: String(id), type: 'paid', group });
    await (tenant === undefined ? sendSigned('own', { body }) : sendSigned(`shop/${tenant}`, { body, secret: tenant }));
    clock.advance(hours(1));
    await createSweepFunction(config, parts)({}, invocation());
  }

  const consumed: number[] = [];
  const consumer = onceConsumer<number>(async ({ payload }) => {
    if (payload === 0) throw new Error('the mail server is down');
    consumed.push(payload);
  });
  const chance = { token: () => 'token', random: () => 0.5 };
  const consume = createConsumeFunction(config, { ...parts, chance, consumer });
  const receive = () => queues.receive(config.outboxQueueUrl, 180_000);
  for (let record = receive(); record !== undefined; record = receive()) {
    const { batchItemFailures } = await consume({ Records: [record] }, invocation());
    if (batchItemFailures.length === 0) queues.delete(config.outboxQueueUrl, record.messageId);
  }
  return consumed;
}

it("a failing message blocks only its own tenant's FIFO group, whatever the others call theirs", async () => {
  await fc.assert(
    fc.asyncProperty(TENANT_PAIRS, async ([victim, other]) => {
      const imitations = [other, undefined].flatMap((sender) =>
        ['o7', ...DISGUISES.map((disguise) => disguise(victim, 'o7'))].map((group) => [sender, group] as const),
      );

      const consumed = await consumeInGroups([[victim, 'o7'], [victim, 'o7'], ...imitations]);

      expect(consumed).toEqual(imitations.map((_, n) => n + 2));
    }),
    { numRuns: 2, endOnFailure: true },
  );
});
