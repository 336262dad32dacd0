/** The worker and the commands under a window of 14 days, in an inbox whose window used to be two days. */
import { expect, it } from 'vitest';
import { WINDOWS_KEY } from '../../../lambda/contract.ts';
import { days, hours } from '../../../lambda/core/time.ts';
import { aMailer } from '../../support/history/a-mailer.ts';
import { createTestSystem } from '../../support/history/test-system.ts';
import { T0 } from '../../support/manual-clock.ts';
import type { Call } from '../../support/memory-dynamodb/interception.ts';
import { sdkError } from '../../support/protocol.ts';
import type { Receiver } from '../../support/receiver.ts';

const isRecordRead = ({ input }: Call): boolean => JSON.stringify(input).includes(WINDOWS_KEY);
const readsOf = ({ stage }: Pick<Receiver, 'stage'>): number => stage.calls.filter(isRecordRead).length;

/** Ends the earlier window now, and lets three days pass. */
async function raise({ stage, clock }: Pick<Receiver, 'stage' | 'clock'>): Promise<void> {
  await stage.put('inbox', { id: WINDOWS_KEY, from2: 0, until2: clock.now() });
  clock.advance(days(3));
}

async function aParkedEvent() {
  const h = await createTestSystem();
  await h.deliver('e1', 'paid', {}, 'queued');
  await raise(h);
  await h.workAll();
  return h;
}

it('tells an operator why an event within the window is parked, and applies it on request', async () => {
  const h = await aParkedEvent();

  expect((await h.run('dlq show e1')).printed.join()).toContain('the dedup window used to be shorter');
  expect(await h.run('dlq redrive --all')).toMatchObject({
    code: 2,
    printed: [expect.stringContaining('or an earlier one')],
  });
  h.clock.advance(hours(1));
  await h.run('dlq redrive --all --process-expired --yes');
  h.clock.advance(days(3));
  await h.workAll();

  expect([await h.effects(), h.parked()]).toEqual([1, []]);
});

it('ends a decision to process an event with the window under which it was made', async () => {
  const h = await aParkedEvent();
  h.clock.advance(hours(1));
  await h.run('dlq redrive --all --process-expired --yes');
  await raise(h);
  const before = readsOf(h);

  await h.workAll();

  expect([await h.effects(), h.parked().length, readsOf(h) - before]).toEqual([0, 1, 1]);
});

async function withoutRows() {
  const h = await createTestSystem();
  for (const id of ['e1', 'e2']) await h.deliver(id, 'new', {}, 'keeping');
  await h.workAll();
  h.deploy('new');
  await raise(h);
  return h;
}

it('dlq redrive skips events without a row, with one read of the record', async () => {
  const h = await withoutRows();

  expect([await h.json('dlq redrive --all'), readsOf(h)]).toMatchObject([
    [{ kind: 'expired' }, { kind: 'expired' }],
    1,
  ]);
});

it('dlq redrive leaves the check to the worker if the record is unreadable', async () => {
  const h = await withoutRows();
  h.stage.intercept((call) => (isRecordRead(call) ? { before: sdkError('AccessDeniedException') } : undefined));

  expect((await h.run('dlq redrive --all')).code).toBe(0);
  h.stage.intercept(undefined);
  await h.workAll();

  expect([await h.effects(), h.parked().map(({ parked }) => parked?.reason)]).toEqual([0, ['expired', 'expired']]);
});

it('marks the entries of a redriven batch as expired', async () => {
  const h = await createTestSystem();
  await h.deliverBatch([{ id: 'e1', type: 'paid' }, { id: 'no-type' }]);
  await h.workAll();
  await raise(h);

  h.redrive();
  await h.work();

  const lastError = { name: 'ExpiredBatch' };
  expect(h.queued()).toMatchObject([{ eventId: 'e1', wait: { parked: { reason: 'expired', lastError } } }]);
});

it('events backfill skips the events, with one read of the record', async () => {
  const h = await createTestSystem();
  for (const id of ['e1', 'e2']) await h.deliver(id, 'new');
  h.deploy('new');
  await raise(h);

  const { notes } = await h.run('events backfill --source shop --yes');

  expect([h.queued(), notes, readsOf(h)]).toEqual([[], expect.stringContaining('or an earlier one'), 1]);
});

it('a hold creates no row for a message that may have been consumed', async () => {
  const h = await createTestSystem();
  await raise(h);
  const action = { at: h.clock.now(), by: 'ada', reason: 'wrong' };

  const change = await h.services.inbox.messages.hold(
    { id: 'shop#e1#1', topic: 'receipt', createdAt: T0 },
    action,
    days(14),
  );

  expect(change).toEqual({ isChanged: false, found: 'no-row' });
});

it('events park --messages does not take a message without a row for an unfinished one', async () => {
  const m = await aMailer();
  for (const id of ['a1', 'a2']) await m.payAs('cus_a', id);
  await raise(m);

  expect([await m.run('events park --messages --all --yes'), readsOf(m)]).toMatchObject([{ code: 0, printed: [] }, 1]);
});

it('events park --messages holds old messages that no window has forgotten, with one read of the record', async () => {
  const m = await aMailer();
  for (const id of ['a1', 'a2']) await m.payAs('cus_a', id);
  m.clock.advance(days(3));

  expect([(await m.json('events park --messages --all --yes')).length, readsOf(m)]).toEqual([2, 1]);
});
