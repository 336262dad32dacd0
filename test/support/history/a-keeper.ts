import { MAX_RECEIVES } from '../../../lambda/contract.ts';
import { days, plus } from '../../../lambda/core/time.ts';
import { createKeepFunction } from '../../../lambda/entry/keep-function.ts';
import { DLQ_NAMES } from '../../../lambda/keep/dead-letter.ts';
import { createParkedStore } from '../../../lambda/keep/parked-store.ts';
import { queueIn } from '../cli/a-queue.ts';
import { CONFIG } from '../config.ts';
import { mustAwaitRequests } from '../pending-requests.ts';
import { aMailer } from './a-mailer.ts';

/** The receiver, worker, consumer and CLI, with a keeper that empties the DLQs as it does on AWS. */
export async function aKeeper(options?: Parameters<typeof aMailer>[0]) {
  const m = await aMailer(options);
  const { clock, queues, objects, deployment } = m;
  const dlqs = {
    events: CONFIG.eventsDlqUrl,
    outbox: m.urls.outboxDlq,
    deliveries: `${CONFIG.deliveriesQueueUrl}-dlq`,
  };
  const counts: Record<string, number> = {};
  const keeper = createKeepFunction(
    { ...CONFIG, outboxDlqUrl: dlqs.outbox, deliveriesDlqUrl: dlqs.deliveries },
    {
      objects,
      clock,
      dynamodb: m.stage.client,
      log: {
        write() {},
        measure: (values) => void values.map(({ name, value }) => Object.assign(counts, { [name]: value })),
      },
    },
  );
  const invoke = (event: object) =>
    keeper(event, { endsAt: plus(clock.now(), 50_000), signal: new AbortController().signal });

  /** Gives the keeper every visible dead letter. */
  async function keep(): Promise<void> {
    for (const url of DLQ_NAMES.map((name) => dlqs[name])) {
      const receive = () => queues.receiveBatch(url, 300_000, { maxReceives: MAX_RECEIVES.consumer, dlq: url });
      for (let Records = receive(); Records.length > 0; Records = receive()) {
        const failed = (await invoke({ Records }))?.batchItemFailures.map((each) => each.itemIdentifier);
        for (const { messageId } of Records) if (!failed?.includes(messageId)) queues.delete(url, messageId);
      }
    }
  }

  const otherQueue = deployment.queue;
  const deliveries = queueIn(queues, CONFIG.deliveriesQueueUrl);
  deployment.queue = async (name) => (name === 'deliveries' ? deliveries : otherQueue(name));
  deployment.parked = async () => ({
    ...createParkedStore(objects, CONFIG.parkedBucket),
    // The keeper runs while a command waits for it.
    countUnkept: (name) => keep().then(() => queues.messages(dlqs[name]).length),
  });

  return {
    ...m,
    dlqs,
    deliveries,
    keep,
    /** Runs the keeper's schedule, and returns its metrics. */
    async review() {
      await keep();
      await mustAwaitRequests(invoke)({});
      return { ...counts };
    },
    /** Lets SQS delete what the keeper has left in the DLQs, and the bodies expire. */
    async passDays(count: number): Promise<void> {
      await keep();
      for (const url of Object.values(dlqs))
        for (const { id } of queues.messages(url)) if (days(count) >= days(14)) queues.delete(url, id);
      // A tenant's key has a dash, which the test system takes for a key of history's bucket.
      for (const key of m.stored.keys()) if (count >= 30 && key.includes('/tenant-')) m.stored.delete(key);
      await m.passDays(count);
    },
  };
}
