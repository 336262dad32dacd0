import * as fc from 'fast-check';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { toEnvelope } from '../../../../lambda/core/queue/envelope.ts';
import { hours, plus } from '../../../../lambda/core/time.ts';
import { applyChange, type HistoryChange } from '../../../../lambda/extensions/history/records/history-change.ts';
import { isRetained, newRecord } from '../../../../lambda/extensions/history/records/history-record.ts';
import { anEvent } from '../../../support/events.ts';
import { createTestSystem, HISTORY_QUEUE, isHistoryCall, noise } from '../../../support/history/test-system.ts';
import { T0 } from '../../../support/manual-clock.ts';

describe('recording event history', () => {
  it('adds one request between the claim and the commit, and none for a duplicate', async () => {
    const h = await createTestSystem();
    await h.deliver('e1');
    await h.deliver('e1');

    const calls = h.stage.calls.slice(1).map((call) => (isHistoryCall(call) ? 'history' : call.name));
    expect(calls).toEqual(['PutItemCommand', 'history', 'TransactWriteItemsCommand', 'PutItemCommand']);
  });

  it('stores nothing for a forged delivery or a source that opts out, and never a signature', async () => {
    const h = await createTestSystem();
    await h.sendSigned('shop', { body: '{"id":"e0","type":"paid"}', secret: 'a wrong test secret' });
    for (const type of ['paid', 'failing', 'broken', 'new']) await h.deliver(type, type, {}, 'private');
    expect(await h.items()).toEqual([]);

    await h.deliver('e1');
    expect((await h.items())[0]?.['envelope']?.S).not.toMatch(/signature|sha256=/i);
  });

  it.each(['shop', 'queued', 'asking'])(
    'keeps the errors of an event that later succeeds, until the record expires (source: %s)',
    async (source) => {
      const h = await createTestSystem();
      await h.deliver('e1', 'failing', {}, source);
      await h.workAll();
      h.deploy('failing');
      h.clock.advance(hours(1));
      await h.deliver('e1', 'failing', {}, source);
      await h.workAll();

      expect(await h.json(`events show ${source} e1`)).toMatchObject([
        { status: 'processed', failures: [{ attempt: 1, error: { message: 'the ledger is closed' } }] },
      ]);
      await h.passDays(20);
      expect(await h.json('events list')).toMatchObject([{ status: 'archived' }]);
      await h.passDays(11);
      expect(await h.items()).toEqual([]);
    },
  );

  it('stores the corrected body with which a provider resends a parked event', async () => {
    const h = await createTestSystem({ uniqueIds: true });
    await h.deliver('e1', 'broken', { plan: 'wrong' });
    h.deploy('broken');
    await h.deliver('e1', 'broken', { plan: 'right' });

    expect((await h.run('events show shop e1 --body')).body).toContain('right');
    expect(await h.json('events show shop e1')).toMatchObject([{ expiresAt: expect.any(String) }]);
  });

  it.each([3, 300])('stores the body of a batch of %i events once, and a record for each event', async (length) => {
    const h = await createTestSystem();
    const entries = Array.from({ length }, (_, n) => ({ id: `e${n}`, type: n === 1 ? 'paid' : 'new' }));
    await h.deliverBatch(entries);
    await h.workAll();
    await h.workAll(HISTORY_QUEUE);

    expect((await h.items()).filter((item) => 'payload' in item)).toHaveLength(1);
    expect(await h.json('events list --status ignored --limit 1000')).toHaveLength(length - 1);
    expect((await h.run('events show batch e1 --body')).body).toBe(JSON.stringify(entries));
    await h.passDays(32);
    expect(await h.items()).toEqual([]);
  });

  it.each([
    ['throws', () => JSON.parse(''), []],
    ['rejects', () => Promise.reject(new Error('async')), []],
    ['returns six', () => [...'abcdef'], [...'abcde']],
    [
      'returns invalid values',
      () => ['x'.repeat(256), 'y'.repeat(257), '\ud83d', {}, 7, '', null],
      ['x'.repeat(256), '7'],
    ],
  ])('applies the event and logs a warning if the tags function %s', async (_, tags, kept) => {
    const h = await createTestSystem({ tags });
    await h.deliver('e1');

    expect(await h.json('events list')).toMatchObject([{ status: 'processed', tags: kept }]);
    expect(h.warnings).toEqual(['history tags were dropped']);
  });

  it('gives a record the same state and expiry, even if its writes are reordered or repeated', async () => {
    const envelope = toEnvelope(anEvent());
    const states = fc.array(fc.constantFrom('accepted', 'queued', 'parked', 'finished'), { maxLength: 6 });
    const runs = fc.tuple(states, fc.constantFrom('parked', 'finished')).chain(([before, last]) => {
      const changes = [...before, last].map(
        (state, n): HistoryChange => ({ envelope, state, at: plus(T0, n), tags: [] }),
      );
      return fc.tuple(
        fc.constant(last),
        fc.shuffledSubarray([...changes, ...changes], { minLength: changes.length * 2 }),
      );
    });
    await fc.assert(
      fc.property(runs, ([last, changes]) => {
        const record = changes.reduce(applyChange, newRecord('shop#e1', envelope, 30));
        expect([record.state, record.expiresAt === undefined]).toEqual([last, isRetained(record)]);
      }),
      { seed: 1 },
    );
  });
});

describe('a history outage', () => {
  it('blocks no event, and every history record is written afterwards', async () => {
    const h = await createTestSystem();
    h.setOutage(true);
    for (const type of ['paid', 'failing', 'broken', 'new'])
      await h.deliver(type, type, { text: noise(type === 'new' ? 200_000 : 9) });
    expect([await h.effects(), h.stage.calls.slice(1).filter(isHistoryCall).length]).toEqual([1, 1]);
    await h.workAll(HISTORY_QUEUE);

    h.setOutage(false);
    h.clock.advance(10_000);
    await h.workAll(HISTORY_QUEUE);

    expect(await h.json('events list --tag cus_7')).toMatchObject(
      ['ignored', 'parked', 'failed', 'processed'].map((status) => ({ status, payload: 'stored' })),
    );
  });

  it('delays the commit by at most 700 ms, after which the history write is queued instead', async () => {
    const h = await createTestSystem({ timeouts: true });
    h.stage.intercept((call) => (isHistoryCall(call) ? { wait: new Promise(() => {}) } : undefined));
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());

    const response = h.deliver('e1');
    await vi.advanceTimersByTimeAsync(699);
    expect(await h.effects()).toBe(0);
    await vi.advanceTimersByTimeAsync(1);

    expect([(await response).statusCode, await h.effects()]).toEqual([200, 1]);
    expect(h.queues.messages(HISTORY_QUEUE)).not.toEqual([]);
  });

  it('applies the event and logs the loss if the queue is down too', async () => {
    const h = await createTestSystem();
    h.setOutage(true);
    h.queues.before = () => {
      throw new Error('unavailable');
    };

    expect([(await h.deliver('e1')).statusCode, await h.effects()]).toEqual([200, 1]);
    expect(h.warnings).toContain('history write could not be queued and may be lost');
  });
});
