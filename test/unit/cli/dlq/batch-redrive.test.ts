import { describe, expect, it } from 'vitest';
import { encodeEnvelope } from '../../../../lambda/core/queue/envelope-codec.ts';
import { hours } from '../../../../lambda/core/time.ts';
import { createTestSystem } from '../../../support/history/test-system.ts';
import { DEAD_LETTERS, EVENTS } from '../../../support/receiver.ts';

/** An entry without a type parks its batch. */
const INVALID = { id: 'e9' };

describe('a batch with a discarded entry', () => {
  const ENTRIES = [{ id: 'e1', type: 'broken' }, INVALID];

  async function withDiscardedEntry() {
    const h = await createTestSystem();
    await h.deliverBatch(ENTRIES);
    await h.workAll();
    await h.run('dlq discard --id e1 --reason test --yes');
    h.deploy('broken');
    return h;
  }

  it.each([1, 20, 60])('is redriven without that entry after %i days', async (age) => {
    const h = await withDiscardedEntry();
    await h.passDays(age);

    expect(await h.json('dlq redrive --all --process-expired --yes')).toMatchObject([{ kind: 'redriven' }]);
    await h.workAll();

    expect([await h.effects(), await h.json('dlq list')]).toMatchObject([0, [{ itemIndex: 'all' }]]);
  });

  it('stays queued while history is unreadable', async () => {
    const h = await withDiscardedEntry();
    await h.run('dlq redrive --all');

    h.setOutage(true);
    expect([await h.work(), h.queued().length]).toEqual(['keep', 1]);
    h.setOutage(false);
    h.clock.advance(hours(1));
    await h.workAll();

    expect([await h.effects(), h.queued()]).toEqual([0, []]);
  });
});

it('a redriven batch omits only the discarded entry, even if an earlier release gave another entry the same ID', async () => {
  const h = await createTestSystem();
  await h.deliverBatch([{ id: 'null', type: 'paid', n: 0 }, { id: 'null', type: 'paid', n: 1 }, INVALID]);
  for (const batch of h.queued()) {
    h.queues.put(DEAD_LETTERS, encodeEnvelope(batch));
    h.queues.put(DEAD_LETTERS, encodeEnvelope({ ...batch, eventId: 'null', types: ['paid'], itemIndex: 0 }));
  }
  for (const { id } of h.queues.messages(EVENTS)) h.queues.delete(EVENTS, id);
  await h.run('dlq discard --id null --reason test --yes');

  await h.run('dlq redrive --all');
  await h.work();

  expect(h.queued()).toMatchObject([{ itemIndex: 1 }]);
});

it('a newly delivered batch is split, and its valid entry applied, during a history outage', async () => {
  const h = await createTestSystem();
  h.setOutage(true);

  await h.deliverBatch([{ id: 'e1', type: 'paid' }, INVALID]);
  await h.workAll();

  expect(await h.effects()).toBe(1);
});

describe.each(['batch', 'lenient-batch'])('a parked batch with an applied entry (%s)', (source) => {
  async function parkedFor(age: number) {
    const h = await createTestSystem();
    const entries = [{ id: 'e1', type: 'paid' }, { id: 'e2', type: 'new' }, INVALID];
    await h.sendSigned(source, { body: JSON.stringify(entries) });
    await h.workAll();
    await h.passDays(age);
    h.deploy('new');
    return h;
  }

  it('applies only the other entries within the dedup window', async () => {
    const h = await parkedFor(13);

    await h.run('dlq redrive --all');
    await h.workAll();

    expect(await h.effects()).toBe(2);
  });

  it('is reported as expired and not queued when it is redriven after the dedup window without --process-expired', async () => {
    const h = await parkedFor(60);

    expect([await h.json('dlq redrive --all'), h.queued()]).toMatchObject([[{ kind: 'expired' }], []]);
  });

  it('is redriven with --process-expired without forcing the entries that this redrive parks', async () => {
    const h = await parkedFor(60);
    const queue = await h.deployment.queue('events');
    const { send } = queue;
    queue.send = (message) => send(message).then(() => h.workAll());

    const results = await h.json('dlq redrive --all --process-expired --yes');

    expect([results.length, await h.effects(), (await h.json('dlq list --because expired')).length]).toEqual([1, 1, 2]);
  });

  it.each(['--all', '--id'])(
    'parks each entry for a separate decision after a redrive with %s and --process-expired',
    async (flag) => {
      const h = await parkedFor(60);
      const [{ eventId: id }] = await h.json('dlq list');

      await h.run(`dlq redrive ${flag === '--id' ? `--id ${id}` : flag} --process-expired --yes`);
      await h.workAll();
      expect([await h.effects(), (await h.json('dlq list --because expired')).length]).toEqual([1, 2]);
      await h.run('dlq redrive --id e2 --process-expired --yes');
      await h.workAll();

      expect(await h.effects()).toBe(2);
    },
  );
});
