import { describe, expect, it } from 'vitest';
import { isPossiblyApplied } from '../../../../../lambda/core/inbox/generation.ts';
import { seconds } from '../../../../../lambda/core/time.ts';
import { RetryLater } from '../../../../../lambda/oncehook.ts';
import { anOutage } from '../../../../support/history/an-outage.ts';
import { DEAD_LETTERS } from '../../../../support/receiver.ts';

const PARK = 'events park app e1 --yes --reason poison --by ada';

describe('events park', () => {
  it('moves the event to the DLQ and records who did it, and the scheduled retry does not unpark it', async () => {
    const stack = await anOutage();
    await stack.fail(['e1']);

    const { code } = await stack.run(PARK);
    await stack.drain();

    expect([code, stack.route.calls.length]).toEqual([0, 1]);
    expect(stack.parked()).toMatchObject([
      { eventId: 'e1', parked: { reason: 'operator', lastError: { message: 'the route is down' } } },
    ]);
    expect(await stack.row('e1')).toMatchObject({
      status: 'parked',
      nextAttemptAt: undefined,
      operatorPark: { by: 'ada', reason: 'poison', isCurrent: true },
    });
    expect(await stack.json('events list --status parked')).toMatchObject([{ parkReason: 'operator' }]);
  });

  it('is not undone by the scheduled retry of an earlier redrive', async () => {
    const stack = await anOutage();
    await stack.fail(['e1']);
    await stack.run(PARK);
    await stack.drain();
    await stack.run('dlq redrive --because operator');
    await stack.workAll();

    await stack.run(PARK);
    await stack.drain();

    expect([stack.route.calls.length, (await stack.row('e1')).status]).toEqual([2, 'parked']);
  });

  it('is not undone by a queue message that RetryLater postponed shortly before', async () => {
    const stack = await anOutage();
    stack.route.error = new RetryLater(3000, 'not yet');
    await stack.fail(['e1']);

    await stack.run(PARK);
    await stack.drain();

    expect(stack.route.calls).toHaveLength(1);
  });

  it('is undone by a redrive, which applies the event once', async () => {
    const stack = await anOutage();
    await stack.fail(['e1']);
    await stack.run(PARK);
    stack.route.error = undefined;

    await stack.run('dlq redrive --because operator');
    await stack.drain();

    expect(await stack.applied()).toEqual({ e1: 1 });
    expect((await stack.row('e1')).operatorPark).toMatchObject({ by: 'ada', isCurrent: false });
    expect(await stack.json('events list')).toMatchObject([{ status: 'processed' }]);
  });

  it('can be followed by a discard, which the scheduled retry does not undo', async () => {
    const stack = await anOutage();
    await stack.fail(['e1']);
    await stack.run(PARK);

    await stack.run('dlq discard --id e1 --reason poison --yes');
    await stack.drain();

    expect([stack.route.calls.length, stack.parked()]).toEqual([1, []]);
    expect(await stack.json('events list')).toMatchObject([{ status: 'discarded' }]);
  });

  it('does not park an event whose attempt is running', async () => {
    const stack = await anOutage();
    await stack.fail(['e1']);
    stack.route.error = undefined;
    const runs: unknown[] = [];
    stack.route.during = async () => runs.push(await stack.run(PARK));

    await stack.drain();

    expect(runs).toMatchObject([{ code: 2, notes: expect.stringContaining('an attempt is running') }]);
    expect([await stack.applied(), stack.parked()]).toEqual([{ e1: 1 }, []]);
  });

  it('leaves the event waiting if the DLQ is unavailable', async () => {
    const stack = await anOutage();
    await stack.fail(['e1']);
    stack.queues.before = (url) => {
      if (url === DEAD_LETTERS) throw new Error('unavailable');
    };

    expect([(await stack.run(PARK)).code, (await stack.row('e1')).status]).toEqual([1, 'failed']);
  });

  it('marks a SQL event as possibly applied, because the database was not checked', async () => {
    const stack = await anOutage();
    await stack.fail(['e1']);
    stack.clock.advance(seconds(1));
    await stack.run(PARK);
    const row = { ...(await stack.row('e1')), store: 'postgres' };

    expect([isPossiblyApplied(row), isPossiblyApplied({ ...row, operatorPark: undefined })]).toEqual([true, false]);
  });
});
