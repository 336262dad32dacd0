import { describe, expect, it } from 'vitest';
import { hours, seconds } from '../../../../../lambda/core/time.ts';
import { defineSources, hmac, Permanent, RetryLater } from '../../../../../lambda/oncehook.ts';
import { SHOP } from '../../../../support/flows/a-receiver.ts';
import { anOutage } from '../../../../support/history/an-outage.ts';
import { noise } from '../../../../support/history/test-system.ts';
import { EVENTS, MAX_ATTEMPTS } from '../../../../support/receiver.ts';

const RETRY_ALL = 'events retry --all --yes';

describe('events retry', () => {
  it.each([
    ['a failure', 'paid', new Error('down')],
    ['a failure within retryFor', 'timed', new Error('down')],
    ['RetryLater', 'paid', new RetryLater(600, 'not yet')],
  ])(
    'leaves the attempt counts and the retry schedule unchanged after %s, however often it runs',
    async (_, type, error) => {
      const stack = await anOutage();
      stack.route.error = error;
      await stack.fail(['e1'], 'app', type);
      const { attempts, failures, nextAttemptAt, failingSince, retryUntil } = await stack.row('e1');
      const scheduled = stack.queues.messages(EVENTS);

      for (let n = 0; n < 2 * MAX_ATTEMPTS; n += 1) {
        await stack.run(RETRY_ALL);
        await stack.workAll();
      }

      expect(stack.route.calls).toHaveLength(1 + 2 * MAX_ATTEMPTS);
      expect(await stack.row('e1')).toMatchObject({
        status: 'failed',
        attempts,
        failures,
        nextAttemptAt,
        failingSince,
        retryUntil,
      });
      expect(stack.queues.messages(EVENTS)).toEqual(scheduled);
      expect(stack.parked()).toEqual([]);
    },
  );

  it('does not park an event whose retry period has ended, because only its scheduled attempt may do that', async () => {
    const stack = await anOutage();
    await stack.fail(['e1'], 'app', 'timed');
    stack.clock.advance(hours(2));
    stack.queues.receive(EVENTS, hours(1));

    await stack.run(RETRY_ALL);
    await stack.workAll();

    expect([stack.route.calls.length, (await stack.row('e1')).status]).toEqual([2, 'failed']);
  });

  it('applies the event once if it runs twice before the worker starts, and does not count leftover messages as duplicates', async () => {
    const stack = await anOutage();
    await stack.fail(['e1']);
    stack.route.error = undefined;

    await stack.run(RETRY_ALL);
    await stack.run(RETRY_ALL);
    await stack.drain();
    await stack.fail(['e1']);

    expect(await stack.applied()).toEqual({ e1: 1 });
    expect(stack.outcomes.filter(({ kind }) => kind === 'duplicate')).toEqual([
      { kind: 'duplicate', bodyMismatch: false, isLeftover: true },
      { kind: 'duplicate', bodyMismatch: false },
    ]);
    expect(await stack.json('events list')).toMatchObject([{ status: 'processed' }]);
  });

  it('does not restart an event that was parked after the message was sent', async () => {
    const stack = await anOutage();
    await stack.fail(['e1']);
    await stack.run(RETRY_ALL);
    await stack.run('events park --all --yes');
    stack.route.error = undefined;

    await stack.drain();

    expect(stack.route.calls).toHaveLength(1);
    expect(await stack.json('events list')).toMatchObject([{ status: 'parked' }]);
  });

  it.each(['handler', 'source'])(
    'logs a warning, and leaves the event waiting, if its %s has been removed',
    async (removed) => {
      const stack = await anOutage();
      await stack.fail(['e1']);
      if (removed === 'source') stack.removeSource('app');
      else stack.deploySources(defineSources({ app: { provider: hmac(SHOP), on: { other: async () => {} } } }));

      await stack.run(RETRY_ALL);
      await stack.workAll();

      expect([stack.warnings, stack.logged]).toEqual([
        ['an extra attempt was skipped, because the event has no handler'],
        [{ source: 'app', eventId: 'e1' }],
      ]);
      expect([(await stack.row('e1')).status, stack.queues.messages(EVENTS).length]).toEqual(['failed', 1]);
    },
  );

  it('parks an event that fails permanently, with a body too large for a message', async () => {
    const stack = await anOutage();
    await stack.fail(['e1'], 'app', 'paid', { filler: noise(1_200_000) });
    stack.route.error = new Permanent('no such plan');

    await stack.run(RETRY_ALL);
    await stack.workAll();

    expect(stack.parked()).toMatchObject([{ body: { kind: 'stored' }, parked: { reason: 'permanent' } }]);
  });

  it('tries again soon when another event holds the serialize key', async () => {
    const stack = await anOutage();
    stack.route.error = new RetryLater(3600, 'not yet');
    await stack.fail(['e1', 'e2'], 'app', 'locked');
    stack.route.error = undefined;
    await stack.run(RETRY_ALL);
    stack.route.during = () => stack.workAll();

    await stack.workAll();
    const early = await stack.applied();
    stack.clock.advance(seconds(10));
    await stack.workAll();

    expect([early, await stack.applied()]).toEqual([{ e1: 1 }, { e1: 1, e2: 1 }]);
  });

  it('sends the oldest first, at --rate, up to --limit', async () => {
    const stack = await anOutage();
    await stack.fail(['c', 'a', 'd', 'b']);
    const startedAt = stack.clock.now();

    const results = await stack.json(`${RETRY_ALL} --rate 2 --limit 3`);

    expect(results.map(({ eventId }) => eventId)).toEqual(['c', 'a', 'd']);
    expect(
      stack.queues
        .messages(EVENTS)
        .slice(4)
        .map(({ sentAt }) => sentAt - startedAt),
    ).toEqual([0, 500, 1000]);
  });

  it('retries events of inline and ask-provider sources, and reports those whose payload is not in history', async () => {
    const stack = await anOutage();
    for (const source of ['inline', 'provider', 'secret']) await stack.fail([source], source);
    stack.route.error = undefined;

    const { code, notes } = await stack.run(RETRY_ALL);
    await stack.workAll();

    expect(await stack.applied()).toEqual({ inline: 1, provider: 1 });
    expect([code, notes]).toEqual([2, expect.stringContaining('Skipping 1 event: history has no payload')]);
  });

  it('takes an ID or filters, and says why an event is not waiting', async () => {
    const stack = await anOutage();
    await stack.fail(['e1', 'e2']);
    await stack.fail(['e3'], 'inline');
    await stack.run('events park app e2 --yes');

    expect(await stack.json('events retry app e1 --yes')).toMatchObject([{ kind: 'queued', eventId: 'e1' }]);
    expect(await stack.json('events retry --source inline --status failed --yes')).toMatchObject([{ eventId: 'e3' }]);
    expect(await stack.run('events retry app e2 --yes')).toMatchObject({
      code: 2,
      notes: expect.stringContaining('dlq redrive'),
    });
  });
});

describe.each(['retry', 'park'])('events %s changes nothing', (command) => {
  it.each([
    ['without a selection', '--yes', /Select the events/],
    ['with a source but no ID', 'app --yes', /is a source/],
    ['with an ID and --all', 'app e1 --all --yes', /Select the events/],
    ['without confirmation', '--all', /e1 \(paid\).*Add --yes/s],
    ['without history', '--all --yes', /needs event history.*Nothing was changed/],
  ])('%s', async (name, args, message) => {
    const stack = await anOutage({ isOff: name === 'without history' });
    await stack.fail(['e1']);
    const before = [await stack.row('e1'), stack.queues.messages(EVENTS), stack.parked()];

    const { code, notes } = await stack.run(`events ${command} ${args}`);

    expect([code, notes]).toEqual([1, expect.stringMatching(message)]);
    expect([await stack.row('e1'), stack.queues.messages(EVENTS), stack.parked()]).toEqual(before);
  });
});

describe('a command that cannot act on an event that is waiting for a retry', () => {
  it.each([
    ['dlq redrive --all', 0, 'events retry --all'],
    ['dlq list --source app', 0, 'events retry --source app'],
    ['dlq show e1', 1, 'events retry app e1'],
    ['dlq discard --id app#e1 --reason poison --yes', 1, 'events park app e1'],
    ['events replay app e1 --reason hurry --yes', 0, 'events retry'],
  ])('(%s) exits with code %i and suggests %s', async (line, code, advice) => {
    const stack = await anOutage();
    await stack.fail(['e1']);

    expect(await stack.run(line)).toMatchObject({ code, notes: expect.stringContaining(`oncehook ${advice}`) });
  });
});
