import { beforeEach, describe, expect, it } from 'vitest';
import { decodeEnvelope } from '../../../../lambda/core/queue/envelope-codec.ts';
import { anOperatorOfADeployment } from '../../../support/cli/a-deployment.ts';
import { dlqOf, parked } from './a-dlq.ts';

let scene: Awaited<ReturnType<typeof anOperatorOfADeployment>>;
beforeEach(async () => {
  scene = await anOperatorOfADeployment();
});
const { all, dlq, run } = dlqOf(() => scene);

describe('an event ID that exists in two sources', () => {
  const twoSources = (): void => {
    dlq().put(parked('evt_1'));
    for (let n = 0; n < 20; n += 1) dlq().put(parked(`other_${n}`));
    dlq().put(parked('evt_1', { source: 'github' }));
  };
  const VERBS = [
    ['show', ['show', 'evt_1']],
    ['redrive', ['redrive', '--id', 'evt_1', '--max', '1']],
    ['discard', ['discard', '--id', 'evt_1', '--max', '1', '--reason', 'test data', '--yes']],
  ] as const;

  it.each(VERBS)('makes dlq %s fail, list the matching events and change nothing', async (verb, args) => {
    twoSources();

    const { code, printed, noted } = await run(...args);

    expect([code, printed]).toEqual([1, []]);
    expect(noted.at(-1)).toBe(
      `oncehook: evt_1 matches more than one event: bazaar#evt_1, github#evt_1. Use one of these IDs.${verb === 'show' ? '' : ' Nothing was changed.'}`,
    );
    expect(dlq().visible()).toEqual(all());
    expect([all().length, scene.queues.events.sent]).toEqual([22, []]);
  });

  it('selects one event when prefixed with its source', async () => {
    twoSources();

    const shown = await run('show', 'github#evt_1', '--json');
    const { noted } = await run('redrive', '--id', 'github#evt_1');
    await run('discard', '--id', 'bazaar#evt_1', '--reason', 'test data', '--yes');

    expect(shown.json()).toMatchObject([{ source: 'github', eventId: 'evt_1' }]);
    expect(noted.at(-1)).toBe('1 redriven');
    expect(scene.queues.events.sent.map(({ body }) => decodeEnvelope(body).source)).toEqual(['github']);
    expect(all()).toHaveLength(20);
  });

  it('selects by source and ID when given as SOURCE#ID, even if another event has that exact text as its ID', async () => {
    dlq().put(parked('bazaar#evt_1', { source: 'github' }));
    dlq().put(parked('evt_1'));

    const { json } = await run('show', 'bazaar#evt_1', '--json');
    await run('discard', '--id', 'bazaar#evt_1', '--reason', 'test data', '--yes');

    expect(json()).toMatchObject([{ source: 'bazaar', eventId: 'evt_1' }]);
    expect(dlq().visible()).toEqual(['message-1']);
  });

  it('selects all dead letters of an event when only one source matches', async () => {
    for (let n = 0; n < 3; n += 1) dlq().put(parked('evt_1'));

    const { code, noted } = await run('discard', '--id', 'evt_1', '--reason', 'test data', '--yes');

    expect([code, noted.includes('1 discarded'), all()]).toEqual([0, true, []]);
  });
});

it('dlq redrive --id selects the event with exactly that ID, not one whose composite ID ends with the same text', async () => {
  dlq().put(parked('slip.credited'));
  dlq().put(parked('ev-1|slip.credited'));

  await run('redrive', '--id', 'slip.credited');

  expect(all()).toEqual(['message-2']);
});

describe('a composite event ID', () => {
  const ORDER = 'ev-1|orders/paid|gid://shopify/Order/6200000000123';

  it('is found by its first part, which is the ID that the provider shows', async () => {
    dlq().put(parked(ORDER));
    dlq().put(parked('ev-10|orders/paid'));

    const shown = await run('show', 'ev-1', '--json');
    const redriven = await run('redrive', '--id', 'bazaar#ev-1');

    expect(shown.json()).toMatchObject([{ eventId: ORDER }]);
    expect(redriven.noted.at(-1)).toBe('1 redriven');
    expect(all()).toEqual(['message-2']);
  });

  it('is listed in shell quotes, ready to paste into another command', async () => {
    dlq().put(parked(ORDER));

    const { printed } = await run('list');

    expect(printed[1]).toContain(`bazaar '${ORDER}' (slip.credited)`);
  });

  it('must be given in full if its first part matches several events, which the error lists', async () => {
    dlq().put(parked('ev-1|orders/paid'));
    dlq().put(parked('ev-1|orders/updated'));

    const { code, noted } = await run('discard', '--id', 'ev-1', '--reason', 'test data', '--yes');

    expect([code, noted.at(-1)]).toEqual([
      1,
      "oncehook: ev-1 matches more than one event: 'bazaar#ev-1|orders/paid', 'bazaar#ev-1|orders/updated'. " +
        'Use one of these IDs. Nothing was changed.',
    ]);
    expect(all()).toHaveLength(2);
  });
});

describe('DLQ filters', () => {
  beforeEach(() => {
    dlq().put(parked('evt_1'));
    dlq().put(parked('evt_2', { source: 'shopify', types: ['orders/paid'] }));
    dlq().put(parked('evt_3', { source: 'shopify', wait: { parked: { reason: 'no-handler', lastError: undefined } } }));
    dlq().put('no envelope');
  });

  it.each([
    [
      ['--source', 'shopify'],
      ['evt_2', 'evt_3'],
    ],
    [
      ['--type', 'slip.credited'],
      ['evt_1', 'evt_3'],
    ],
    [['--because', 'no-handler'], ['evt_3']],
    [['--because', 'unreadable'], [undefined]],
    [['--source', 'shopify', '--because', 'max-attempts'], ['evt_2']],
    [['--source', 'shop'], []],
  ])('list only the messages that match %j', async (args, eventIds) => {
    const { json } = await run('list', '--json', ...args);

    expect(json().map(({ eventId }) => eventId)).toEqual(eventIds);
    expect(dlq().visible()).toEqual(all());
  });

  it('redrive only the matching messages and leave the others visible', async () => {
    const { code, noted } = await run('redrive', '--source', 'shopify', '--because', 'no-handler');

    expect([code, noted.at(-1)]).toEqual([0, '1 redriven']);
    expect(scene.queues.events.sent.map(({ body }) => decodeEnvelope(body).eventId)).toEqual(['evt_3']);
    expect(dlq().visible()).toEqual(['message-1', 'message-2', 'message-4']);
  });

  it('discard only the matching messages, and --reason does not act as a filter', async () => {
    await run('discard', '--source', 'shopify', '--reason', 'no-handler', '--yes');

    expect(dlq().visible()).toEqual(['message-1', 'message-4']);
  });

  it('select outbox messages by topic or by source', async () => {
    scene.queues.outboxDlq.put('{}', { id: 'stripe#evt_1#1', topic: 'receipt.requested' });
    scene.queues.outboxDlq.put('{}', { id: 'shopify#evt_2#1', topic: 'order.reserved' });

    const byTopic = await run('list', '--queue', 'outbox', '--type', 'order.reserved', '--json');
    const bySource = await run('list', '--queue', 'outbox', '--source', 'stripe', '--json');

    expect([byTopic.json(), bySource.json()]).toMatchObject([[{ id: 'shopify#evt_2#1' }], [{ id: 'stripe#evt_1#1' }]]);
  });
});

describe('interrupting a search by ID', () => {
  const interrupted = async (...args: readonly string[]) => {
    dlq().put(parked('evt_1'));
    for (let n = 0; n < 20; n += 1) dlq().put(parked(`other_${n}`));
    const operator = scene.operate();
    operator.interruption.abort();
    return { code: await operator.run('dlq', ...args), notes: operator.noted.slice(1) };
  };

  it.each(['evt_1', 'evt_9'])('makes dlq show report the interruption, not that %s is missing', async (id) => {
    expect(await interrupted('show', id)).toEqual({
      code: 1,
      notes: ['oncehook: Interrupted before the whole DLQ was searched.'],
    });
    expect(dlq().visible()).toEqual(all());
  });

  it('makes dlq redrive send nothing, because the ID might match other events too', async () => {
    expect(await interrupted('redrive', '--id', 'evt_1')).toEqual({
      code: 2,
      notes: ['Interrupted. Run the command again to continue.', '0 redriven'],
    });
    expect([scene.queues.events.sent, dlq().visible()]).toEqual([[], all()]);
  });
});
