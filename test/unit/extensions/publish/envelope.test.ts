import { describe, expect, it } from 'vitest';
import { github, onceConsumer, type PublishOptions, publish, slack } from '../../../../lambda/oncehook.ts';
import { aPublisher, TARGETS } from '../../../support/flows/a-publisher.ts';

const ALL = Object.keys(TARGETS);
/** An event's key depends on the time at which it is first received. */
const NOW = new Date('2026-01-01');

/** What every target gets for GitHub's event of a queued job. */
async function publishedJob(options: PublishOptions) {
  const { receiver } = await aPublisher(publish(ALL, options), { provider: github(), now: NOW });
  await receiver.send('shop', { action: 'queued' }, { id: 'job-1', type: 'workflow_job' });
  await receiver.drain();
  return receiver.published.toSorted((a, b) => a.target.localeCompare(b.target));
}

describe('the source and type options', () => {
  it('replace the envelope in a bus and in queues, and change neither the key nor the payload', async () => {
    const plain = await publishedJob({ source: undefined, type: undefined });

    const changed = await publishedJob({ source: 'github.app', type: (event) => event.type.split('.')[0] });

    expect(plain).toMatchObject(ALL.map(() => ({ source: 'shop', type: 'workflow_job.queued' })));
    expect(changed).toEqual(plain.map((copy) => ({ ...copy, source: 'github.app', type: 'workflow_job' })));
  });

  it('do not change the event that the body option gets', async () => {
    const [copy] = await publishedJob({ source: 'ci', type: 'Job Queued', body: ({ source, type }) => [source, type] });

    expect(copy).toMatchObject({ source: 'ci', type: 'Job Queued', body: '["shop","workflow_job.queued"]' });
  });

  it("replace an outbox message's source and topic, and keep its key", async () => {
    async function publishedMessage(options: PublishOptions) {
      const consumer = onceConsumer(publish('orders', options));
      const { receiver, send } = await aPublisher(async (_event, work) => void work.emit('paid', {}), { consumer });
      await send();
      await receiver.drain();
      return receiver.published;
    }
    const [plain] = await publishedMessage({});

    const changed = await publishedMessage({ source: 'billing', type: ({ source, type }) => `${source}.${type}` });

    expect(changed).toEqual([{ ...plain, source: 'billing', type: 'shop.paid' }]);
  });

  it.each<PublishOptions>([{ source: '😀'.repeat(256) }, { source: 'aws-shop' }, { type: '😀'.repeat(128) }])(
    'accept the longest values, and a source that only resembles a reserved one (%#)',
    async (options) => {
      expect(await publishedJob(options)).toMatchObject(ALL.map(() => options));
    },
  );

  it.each<[string, unknown]>([
    ['source', ''],
    ['source', ' '],
    ['source', 'x'.repeat(257)],
    ['source', 'aws.s3'],
    ['source', 'shop\n'],
    ['source', '\uffff'],
    ['source', () => 'shop'],
    ['type', ''],
    ['type', ' '],
    ['type', 'x'.repeat(129)],
    ['type', 1],
  ])('reject %s %j when it is declared', (name, value) => {
    expect(() => publish('orders', { [name]: value })).toThrow(`publish() needs ${name} to be `);
  });
});

describe('a type function', () => {
  it("gets the event without the preset's secrets", async () => {
    const type = ({ body }: { body: unknown }) => Object.keys(Object(body)).join();
    const { receiver } = await aPublisher(publish('orders', { type }), { provider: slack() });

    await receiver.send('shop', { token: 'secret', event_id: 'e1', event: { type: 'message' } });
    await receiver.drain();

    expect(receiver.published).toMatchObject([{ type: 'event_id,event' }]);
  });

  it.each<[string, () => unknown]>([
    ['nothing', () => undefined],
    ['an empty string', () => ''],
    ['only spaces', () => '  '],
    ['an object', () => ({ email: 'ann@example.com' })],
    ['a promise that rejects', () => Promise.reject(new Error('ann@example.com'))],
  ])('that returns %s parks the event, and publishes nothing', async (_, type) => {
    const { send, targets } = await aPublisher(publish(ALL, { type: type as never }));

    expect(await send()).toMatchObject({
      outcome: 'parked',
      error: { message: 'the type option must synchronously return a string that is not blank' },
    });
    expect(targets()).toEqual([]);
  });

  it('that returns 129 characters parks the event, after the queues have got it', async () => {
    const { send, targets } = await aPublisher(publish(ALL, { type: () => 'x'.repeat(129) }));

    expect(await send()).toMatchObject({ outcome: 'parked', error: { message: expect.stringContaining('most 128') } });
    expect(targets()).toEqual(['audit', 'ledger']);
  });
});
