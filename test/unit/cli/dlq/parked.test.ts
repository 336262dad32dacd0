import { describe, expect, it } from 'vitest';
import { discardEvents, redriveEvents } from '../../../../cli/console/server/resolve-parked.ts';
import { listParked } from '../../../../cli/records/list-events.ts';
import { createTestSystem, HISTORY_QUEUE, noise } from '../../../support/history/test-system.ts';
import { DEAD_LETTERS } from '../../../support/receiver.ts';

describe('an event parked for 60 days', () => {
  it.each([
    ['shop', 9],
    ['shop', 1_000_000],
    ['batch', 30_000],
  ])(
    'is redriven and applied once, and its record then expires (source: %s, body: %i bytes)',
    async (source, bytes) => {
      const h = await createTestSystem();
      const event = { id: 'e1', type: 'broken', text: noise(bytes) };
      const body = JSON.stringify(source === 'batch' ? [{ id: 'e0', type: 'new' }, event] : event);
      await h.sendSigned(source, { body });
      await h.workAll();
      await h.passDays(60);
      expect(await h.json('dlq list')).toMatchObject([{ eventId: 'e1', reason: 'permanent' }]);
      expect((await h.run('dlq show e1 --body')).body === body).toBe(true);

      h.deploy('broken');
      await Promise.all([h.run('dlq redrive --id e1'), h.run('dlq redrive --all')]);
      expect(await h.json('dlq list')).toEqual([]);
      await h.workAll();

      expect(await h.effects()).toBe(1);
      await h.passDays(32);
      expect([await h.items(), h.stored.size]).toEqual([[], 0]);
    },
  );

  it.each(['queued', 'keeping'])('needs --process-expired if it never had an inbox row (%s)', async (source) => {
    const h = await createTestSystem();
    await h.deliver('e1', source === 'queued' ? 'paid' : 'new', {}, source);
    expect(await h.json('dlq list')).toEqual([]);
    if (source === 'keeping') await h.workAll();
    await h.passDays(60);
    h.deploy('new');

    expect(await h.json('dlq redrive --all')).toMatchObject([{ kind: 'expired' }]);
    await h.run('dlq redrive --all --process-expired --yes');
    await h.workAll();

    expect(await h.effects()).toBe(1);
  });
});

describe('a discarded event', () => {
  it.each([0, 60])('is not queued again by a redrive, backfill or replay (discarded after %i days)', async (age) => {
    const h = await createTestSystem();
    await h.deliver('e1', 'broken');
    const spare = h.queues.messages(DEAD_LETTERS)[0]?.body ?? '';
    await h.passDays(age);
    await h.run('dlq discard --id e1 --reason test --yes');
    h.queues.put(DEAD_LETTERS, spare);

    for (const line of ['dlq redrive --all', 'events backfill', 'events replay shop e1 --reason x'])
      await h.run(line, '--yes');

    expect([h.queued(), (await listParked(h.services)).events]).toEqual([[], []]);
    expect(await h.json('events show shop e1')).toMatchObject([
      { status: 'discarded', actions: [{ action: 'discarded', reason: 'test' }], expiresAt: expect.any(String) },
    ]);
  });

  it('stays discarded when its history write arrives late, until the provider resends it', async () => {
    const h = await createTestSystem();
    h.setOutage(true);
    await h.deliver('e1', 'broken');
    h.setOutage(false);
    await h.run('dlq discard --all --reason test --yes');
    await h.workAll(HISTORY_QUEUE);
    expect(await h.json('dlq list')).toEqual([]);

    await h.passDays(1);
    await h.deliver('e1', 'broken');
    expect(await h.json('events list')).toMatchObject([{ status: 'parked' }]);
  });
});

it.each([false, true])('parked events can be redriven and discarded by their keys (history off: %s)', async (isOff) => {
  const h = await createTestSystem({ isOff });
  for (const id of ['e1', 'e2', 'e3']) await h.deliver(id, 'broken');

  expect(await redriveEvents(h.services, ['shop#e1', 'shop#e9'])).toMatchObject([{ ok: true }, { ok: false }]);
  expect(await discardEvents(h.services, ['shop#e2'], { by: 'ops', reason: 'test' })).toMatchObject([{ ok: true }]);
  expect([h.queued(), await h.json('dlq list')]).toMatchObject([[{ eventId: 'e1' }], [{ eventId: 'e3' }]]);
});
