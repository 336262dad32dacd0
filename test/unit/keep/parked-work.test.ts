/** Parked work outlasts the DLQs and the bodies, and one list shows each item once. */
import { describe, expect, it } from 'vitest';
import { OncehookError } from '../../../lambda/core/errors.ts';
import { toDeadLetter } from '../../../lambda/core/queue/envelope.ts';
import { decodeEnvelope, encodeEnvelope } from '../../../lambda/core/queue/envelope-codec.ts';
import { days } from '../../../lambda/core/time.ts';
import { defineSources, type Handler, Permanent, stripe } from '../../../lambda/oncehook.ts';
import { aKeeper } from '../../support/history/a-keeper.ts';
import { noise } from '../../support/history/test-system.ts';
import { DEAD_LETTERS, EVENTS } from '../../support/receiver.ts';

type Keeper = Awaited<ReturnType<typeof aKeeper>>;

const LARGE = { text: noise(1_500_000) };
const entries = (count: number) =>
  Array.from({ length: count }, (_, n) => ({ id: `e${n}`, type: 'broken', text: noise(9000) }));

async function parkMessage(k: Keeper, id = 'm1'): Promise<void> {
  k.api.fail(() => new Permanent('no such template'));
  await k.payAs('ann', id).then(k.consume);
  k.api.recover();
}

async function redrive(k: Keeper, selection = '--all') {
  const result = await k.run(`dlq redrive ${selection}`);
  await k.pass(1);
  return result;
}

describe('after 40 days without history', () => {
  it.each<[string, (k: Keeper) => Promise<unknown>]>([
    ['an event', (k) => k.deliver('e1', 'broken')],
    ['an event with a body of 2 MB', (k) => k.deliver('e1', 'broken', LARGE)],
    ["a batch's entry", (k) => k.deliverBatch([{ id: 'e0', type: 'new', ...LARGE }, ...entries(2).slice(1)])],
  ])('%s is listed, and applied once by a redrive', async (_what, park) => {
    const k = await aKeeper({ isOff: true });
    await park(k).then(() => k.workAll());
    await k.passDays(40);
    k.deploy('broken');
    // A new worker has no cached body.
    k.setRelease('fixed');

    expect([k.stored.size, await k.json('dlq list')]).toMatchObject([0, [{ eventId: 'e1' }]]);
    expect([(await redrive(k)).code, await k.effects(), await k.json('dlq list')]).toEqual([0, 1, []]);
  });

  it('what SQS has moved after crashes is listed, and applied once by a redrive', async () => {
    const k = await aKeeper({ isOff: true });
    await k.deliver('e1', 'paid', {}, 'queued');
    k.queues.receiveBatch(EVENTS, 0, { maxReceives: 0, dlq: DEAD_LETTERS });
    await k.passDays(40);

    expect(await k.call('parked')).toMatchObject({ events: [{ key: 'queued#e1', parkReason: 'receives' }] });
    expect([(await redrive(k, '--all --process-expired --yes')).code, await k.effects()]).toEqual([0, 1]);
  });

  it.each([false, true])(
    'messages are listed, and mailed once and in order by a redrive (FIFO: %s)',
    async (isFifo) => {
      const k = await aKeeper({ isOff: true, isFifo });
      const ids = Array.from({ length: 12 }, (_, n) => `m${n}`);
      for (const id of ids) await parkMessage(k, id);
      await k.passDays(40);

      expect(await k.json('dlq list')).toHaveLength(12);
      expect([(await redrive(k)).code, k.api.sent]).toEqual([0, ids.map((id) => `ledger#${id}#1`)]);
    },
  );

  it('an outbound webhook is listed, and queued once by a redrive', async () => {
    const k = await aKeeper({ isOff: true });
    for (const _ of [1, 2]) k.queues.put(k.dlqs.deliveries, '{}', { id: 'shop#e1#1', topic: 'receipt', target: 'crm' });
    await k.passDays(40);

    expect(await k.json('dlq list')).toMatchObject([{ target: 'crm' }]);
    expect([(await redrive(k)).code, k.deliveries.stored.length]).toEqual([0, 1]);
  });
});

describe('three deliveries of a failing event', () => {
  it('are one item, which one redrive clears', async () => {
    const k = await aKeeper();
    for (const _ of [1, 2, 3]) await k.deliver('e1', 'broken');
    k.deploy('broken');

    expect(await k.json('dlq list')).toHaveLength(1);
    expect([(await redrive(k)).code, await k.effects(), k.kept.size]).toEqual([0, 1, 0]);
  });

  it("are one item although Stripe's retries differ", async () => {
    const k = await aKeeper();
    const fail: Handler = () => Promise.reject(new Permanent('no such plan'));
    k.deploySources(defineSources({ stripe: { provider: stripe(), on: { 'invoice.paid': fail } } }));
    for (const pending_webhooks of [3, 2, 1]) await k.deliver('evt_1', 'invoice.paid', { pending_webhooks }, 'stripe');

    expect([(await k.json('dlq list')).length, k.kept.size]).toEqual([1, 3]);
  });

  it('of 30 entries, in regrouped batches, are cleared by one command', async () => {
    const k = await aKeeper();
    for (const batch of [entries(30), entries(30).toReversed(), entries(30)])
      await k
        .deliverBatch(batch)
        .then(() => k.clock.advance(60_000))
        .then(() => k.workAll());
    k.deploy('broken');

    expect([(await redrive(k)).code, await k.effects(), await k.json('dlq list')]).toEqual([0, 30, []]);
  });

  it('stay parked after `redrive --id || discard --id` if the event fails again', async () => {
    const k = await aKeeper();
    for (const _ of [1, 2, 3]) await k.deliver('e1', 'broken');

    if ((await redrive(k, '--id e1')).code !== 0) await k.run('dlq discard --id e1 --reason spare --yes');

    expect(await k.json('dlq list')).toMatchObject([{ eventId: 'e1' }]);
  });
});

describe('a message with two payloads', () => {
  async function aSecondPayload() {
    const k = await aKeeper();
    await parkMessage(k);
    const { attributes } = k.queues.messages(k.dlqs.outbox)[0] ?? expect.fail();
    k.queues.put(k.dlqs.outbox, '{"to":"other"}', attributes);
    return k;
  }

  it('is sent once, and --id exits with 0, so that no script discards it', async () => {
    const k = await aSecondPayload();

    expect([(await redrive(k, '--id m1')).code, k.api.mailed]).toEqual([0, ['ann@example.com']]);
  });

  it('keeps the payload that was not applied, and a redrive does not drop it', async () => {
    const k = await aSecondPayload();
    await redrive(k);

    expect(await k.review()).toMatchObject({ ParkedMessages: 1 });
    expect(await k.json('dlq redrive --all')).toMatchObject([{ kind: 'other-payload' }]);
    expect((await k.run('dlq show m1 --body')).body).toBe('{"to":"other"}');
  });
});

it('a parked event that a resend has applied leaves the list at once, and the count with the next run', async () => {
  const k = await aKeeper();
  await k.deliver('e1', 'broken');
  expect(await k.review()).toEqual({ ParkedEvents: 1, ParkedMessages: 0, ParkedWebhooks: 0 });
  k.deploy('broken');

  await k.deliver('e1', 'broken');

  expect([await k.json('dlq list'), (await k.review())['ParkedEvents'], k.kept.size]).toEqual([[], 0, 0]);
});

it('the keeper reaches a settled item behind more than 100 others', async () => {
  const k = await aKeeper({ isOff: true });
  for (let n = 0; n <= 100; n += 1) await k.deliver(`e${n}`, 'broken');
  k.deploy('broken');
  await k.deliver('e100', 'broken');

  await k.review().then(() => k.clock.advance(60_000));

  expect(await k.review()).toMatchObject({ ParkedEvents: 100 });
});

it('a dead letter stays in its DLQ if its body cannot be copied, and commands exit with 2', async () => {
  const k = await aKeeper();
  await k.deliver('e1', 'broken', LARGE);
  k.objects.get = () => Promise.reject(new OncehookError('QUEUE_UNAVAILABLE', 'down', { retryable: true }));

  expect([(await k.run('dlq list')).code, k.parked().length, k.kept.size]).toEqual([2, 1, 0]);
});

describe('with a parked event and a parked message', () => {
  async function both() {
    const k = await aKeeper();
    await parkMessage(k);
    await k.deliver('e1', 'broken');
    k.deploy('broken');
    return k;
  }

  it('redrive --all covers both, and the keeper, stats and doctor count the same', async () => {
    const k = await both();

    expect(await k.review()).toMatchObject({ ParkedEvents: 1, ParkedMessages: 1 });
    expect(await k.json('stats')).toMatchObject([{ parked: { deadLetters: 1, outbox: 1 } }]);
    expect((await k.run('doctor --no-probes')).printed.join('\n').match(/about 1 message/g)).toHaveLength(2);
    expect([(await redrive(k)).code, await k.effects(), k.api.sent.length]).toEqual([0, 1, 1]);
  });

  it('discard reaches the message only by its exact ID, and names what it left', async () => {
    const k = await both();
    const discard = (selection: string) => k.run(`dlq discard ${selection} --reason test --yes`);

    expect((await discard('--all')).notes).toContain('Left out: about 1 outbox message');
    expect([(await discard('--id m1')).code, (await discard('--id ledger#m1#1')).code]).toEqual([1, 0]);
    expect(k.kept.size).toBe(0);
  });
});

describe('the copy of a body', () => {
  it.each(['--complete', 'after a redrive'])('is erased at once: %s', async (how) => {
    const k = await aKeeper();
    await k.deliver('e1', 'broken', LARGE).then(k.keep);
    k.deploy('broken');
    if (how !== '--complete') await redrive(k);

    const { code } = await k.run(`events erase shop e1 --reason request --yes${how === '--complete' ? ` ${how}` : ''}`);

    expect([code, k.kept.size]).toEqual([0, 0]);
  });

  it('stays for another entry, which a discard without history names', async () => {
    const k = await aKeeper({ isOff: true });
    await k.deliverBatch(entries(2)).then(() => k.workAll());

    const first = await k.run('dlq discard --id e0 --reason request --yes');
    expect([first.code, first.notes]).toEqual([2, expect.stringContaining('batch#e1 still needs it')]);
    expect([(await k.run('dlq discard --id e1 --reason request --yes')).code, k.kept.size]).toEqual([0, 0]);
  });

  it('is deleted by the keeper if it is unused and older than yesterday', async () => {
    const k = await aKeeper();
    for (const id of ['used', 'unused']) await k.deliver(id, 'broken', LARGE);
    k.deploy('broken');
    await redrive(k, '--id unused');
    const copies = async (): Promise<number> => {
      k.clock.advance(days(1) - (k.clock.now() % days(1)));
      await k.review();
      return [...k.kept.keys()].filter((key) => key.startsWith('bodies/')).length;
    };

    expect([await copies(), await copies()]).toEqual([2, 1]);
  });
});

describe("history's cleanup", () => {
  it('parks an event whose dead letter expired before there was a keeper, and only once', async () => {
    const k = await aKeeper();
    await k.deliver('e1', 'broken');
    for (const { id } of k.queues.messages(DEAD_LETTERS)) k.queues.delete(DEAD_LETTERS, id);
    k.deploy('broken');

    for (const count of [15, 1]) await k.passDays(count);

    expect([k.kept.size, (await redrive(k)).code, await k.effects()]).toEqual([1, 0, 1]);
  });

  it('lets the record of an applied event expire, instead of parking it', async () => {
    const k = await aKeeper();
    await k.deliver('e1', 'broken');
    await k.passDays(15);
    k.deploy('broken');
    k.setOutage(true);
    await k.deliver('e1', 'broken');
    k.setOutage(false);

    await k.review();
    await k.cleanUp();

    expect([k.parked(), await k.json('events show shop e1')]).toMatchObject([[], [{ expiresAt: expect.any(String) }]]);
  });
});

it('of two operators who force one dead letter, only one sends it', async () => {
  const k = await aKeeper();
  await parkMessage(k);
  const { id, body, attributes } = k.queues.messages(k.dlqs.outbox)[0] ?? expect.fail();
  k.queues.delete(k.dlqs.outbox, id);
  k.queues.put(k.dlqs.outbox, body, { ...attributes, reason: 'unconfirmed' });
  await k.keep();

  await Promise.all([1, 2].map(() => k.run('dlq redrive --all --process-unconfirmed --yes')));

  expect(k.inQueue('outbox')).toHaveLength(1);
});

it('a discard leaves alone a failing event of another type that has the same ID', async () => {
  const k = await aKeeper();
  await k.deliver('e1', 'failing');
  // Release 0.23.1 parked an event without a handler under the shared ID.
  const envelope = decodeEnvelope(k.queues.messages(EVENTS)[0]?.body ?? '');
  k.queues.put(
    DEAD_LETTERS,
    encodeEnvelope(toDeadLetter({ ...envelope, types: ['refunded'] }, 'no-handler', undefined)),
  );

  const { notes } = await k.run('dlq discard --all --reason unwanted --yes');
  k.deploy('failing');
  await k.pass(5);

  expect([await k.effects(), await k.json('dlq list'), await k.json('events list')]).toMatchObject([
    1,
    [],
    [{ status: 'processed' }],
  ]);
  expect(notes).toContain('shares its ID with an event of another type');
});

it('dlq show prints an event whose row it may not read, and says that its details are missing', async () => {
  const k = await aKeeper();
  await k.deliver('e1', 'broken');
  expect((await k.run('dlq show e1')).notes).not.toContain('could not be read');
  const denied = Object.assign(new Error('no'), { name: 'AccessDeniedException' });
  k.stage.intercept(({ name }) => (name.includes('GetItem') ? { before: denied } : undefined));

  const { code, printed, notes } = await k.run('dlq show e1');

  expect([code, printed[0]]).toEqual([0, 'shop e1']);
  expect(notes).toContain('could not be read. Access denied: dynamodb:BatchGetItem');
});
