/** A redrive or a discard of one event neither obeys nor changes what belongs to another event with its ID. */
import { describe, expect, it } from 'vitest';
import { encodeEnvelope } from '../../../lambda/core/queue/envelope-codec.ts';
import { defineSources, type Handler, hmac, RetryLater } from '../../../lambda/oncehook.ts';
import { SHOP } from '../../support/flows/a-receiver.ts';
import { aSharedId, broken, DATED, down } from '../../support/history/a-shared-id.ts';

const DISCARD = 'dlq discard --reason test --yes';

describe('an expired event that may be a changed retry', () => {
  async function besideItsParkedFirst() {
    const k = await aSharedId();
    k.handle({ paid: broken }, DATED);
    await k.send(1, { at: k.at });
    await k.passDays(20);
    await k.send(2, { at: k.at });
    k.handle({ paid: k.ok }, DATED);
    return k;
  }

  it('is skipped by --process-expired alone', async () => {
    const k = await besideItsParkedFirst();

    const { code } = await k.redrive('--process-expired');

    expect([code, k.seen]).toEqual([2, [1]]);
  });

  it('is applied with both overrides, once the first event has finished', async () => {
    const k = await besideItsParkedFirst();

    await k.redrive('--process-expired --process-ambiguous');
    expect(k.seen).toEqual([1]);
    await k.redrive('--process-expired --process-ambiguous');

    expect(k.seen).toEqual([1, 2]);
  });

  it('is skipped by --process-expired after both were parked without a handler', async () => {
    const k = await aSharedId();
    k.handle({ Paid: k.ok });
    await k.send(1);
    await k.send(2);
    await k.passDays(20);
    k.handle({ paid: k.ok });

    for (const _ of [1, 2, 3]) await k.redrive('--process-expired');

    expect([k.seen.length, (await k.parked()).length]).toEqual([1, 1]);
  });
});

describe("an expired event that may be a retry of one under an earlier release's ID", () => {
  const later: Handler = () => Promise.reject(new RetryLater(600, 'not yet'));

  async function parked(hasFirst: boolean) {
    const k = await aSharedId();
    k.handle({ paid: broken });
    if (hasFirst) await k.send(1);
    const body = { kind: 'inline', bytes: Buffer.from(JSON.stringify({ id: 'new', type: 'paid', n: 2 })) } as const;
    const ids = {
      eventId: 'new',
      idRule: 9,
      earlierIds: [{ eventId: 'e1', idRule: 8, onOtherBody: 'ambiguous' }],
    } as const;
    const event = { source: 'shop', types: ['paid'], receivedAt: k.clock.now(), headers: {} } as const;
    k.queues.put(k.dlqs.events, encodeEnvelope({ ...event, ...ids, occurredAt: undefined, body }));
    await k.passDays(20);
    k.handle({ paid: k.ok });
    return k;
  }

  it('is parked by --process-expired, and applied by --process-ambiguous', async () => {
    const k = await parked(true);

    await k.redrive('--process-expired');
    expect([k.seen, await k.parked()]).toMatchObject([[1], [{ reason: 'ambiguous-id' }]]);
    await k.redrive('--process-ambiguous');

    expect([k.seen, await k.parked()]).toEqual([[1, 2], []]);
  });

  it('is parked by --process-expired if the other is applied between its attempts', async () => {
    const k = await parked(false);
    k.handle({ paid: later });
    await k.redrive('--process-expired');
    await k.pass(10);
    k.handle({ paid: k.ok });

    await k.send(1);
    await k.pass(20);

    expect([k.seen, await k.parked()]).toMatchObject([[1], [{ reason: 'ambiguous-id' }]]);
  });

  it.each([
    ['--process-expired', false, [2]],
    ['--process-ambiguous', true, [1, 2]],
  ])('keeps the override %s for its later attempts', async (flag, hasFirst, seen) => {
    const k = await parked(hasFirst);
    if (hasFirst) await k.redrive('--process-expired');
    k.handle({ paid: later });
    await k.redrive(flag);
    k.handle({ paid: k.ok });

    await k.pass(20);

    expect([k.seen, await k.parked()]).toEqual([seen, []]);
  });
});

describe('a redriven batch whose entry shares its ID with another event', () => {
  /** The second delivery also has an entry without a type, which parks it as a whole. */
  async function afterDiscardOf(type: string) {
    const k = await aSharedId();
    const handle = (on: Record<string, Handler>) =>
      k.deploySources(defineSources({ batch: { provider: hmac({ ...SHOP, batch: '$' } as never), on } }));
    handle({ Refunded: k.ok, Paid: k.ok });
    await k.deliverBatch([{ id: 'e1', type: 'refunded', n: 1 }]).then(() => k.workAll());
    await k.deliverBatch([{ id: 'e1', type: 'paid', n: 2 }, { id: 'e9' }]).then(() => k.workAll());
    await k.run(`${DISCARD} --all --type ${type}`);
    handle({ refunded: k.ok, paid: k.ok });
    const { eventId } = (await k.parked()).find(({ itemIndex }: { itemIndex: unknown }) => itemIndex === 'all');
    await k.run(`dlq redrive --id ${eventId}`).then(() => k.pass(2));
    return k.seen;
  }

  it('keeps the entry if the other event was discarded', async () => {
    expect(await afterDiscardOf('refunded')).toEqual([2]);
  });

  it('omits the entry if it was discarded itself', async () => {
    expect(await afterDiscardOf('paid')).toEqual([]);
  });
});

describe('the ID of a first event that is no longer parked', () => {
  async function bothParked() {
    const k = await aSharedId();
    k.handle({ paid: broken });
    await k.send(1);
    await k.send(2);
    return k;
  }

  it.each(['shop#e1', 'e1'])('does not discard the second event as %s, and names its full ID', async (id) => {
    const k = await bothParked();
    await k.run(`${DISCARD} --id shop#e1`);

    const { notes } = await k.run(`${DISCARD} --id ${id}`);

    const parked = await k.parked();
    expect(parked).toHaveLength(1);
    expect(notes).toContain(parked[0].eventId);
  });

  it('does not select the second event for `redrive || discard`', async () => {
    const k = await bothParked();
    k.handle({ paid: k.ok });
    await k.send(1);
    await k.review();

    if ((await k.run('dlq redrive --id shop#e1')).code !== 0) await k.run(`${DISCARD} --id shop#e1`);

    expect(await k.parked()).toHaveLength(1);
  });

  it('leaves the second event to its own ID, also without its source', async () => {
    const k = await bothParked();
    await k.run(`${DISCARD} --id shop#e1`);
    const [{ eventId }] = await k.parked();

    const { code } = await k.run(`${DISCARD} --id ${eventId}`);

    expect([code, await k.parked()]).toEqual([0, []]);
  });
});

it('a redrive of everything skips a reformatted retry of an event that an operator has parked', async () => {
  const k = await aSharedId();
  k.handle({ paid: down });
  await k.deliver('e1', 'paid', { n: 1 });
  const { body } = await k.run('events show shop e1 --body');
  await k.run('events park shop e1 --reason fraud --yes');
  await k.pass(5);
  k.moveBodyToDlq(`${body} `);
  k.handle({ paid: k.ok });

  await k.redrive();
  expect(k.seen).toEqual([]);
  await k.run('dlq redrive --id shop#e1').then(() => k.pass(2));

  expect(k.seen).toEqual([1]);
});

describe('a discard', () => {
  it("of an ID's holder does not block the redrive of another event", async () => {
    const k = await aSharedId();
    k.handle({ Refunded: k.ok, paid: broken });
    await k.send(1, {}, 'refunded');
    await k.send(2);
    await k.run(`${DISCARD} --all --because permanent`);
    k.handle({ refunded: k.ok, paid: k.ok });

    await k.redrive();
    await k.redrive('--process-ambiguous');

    expect(k.seen).toEqual([1]);
  });

  it.each([
    ['refunded', [2]],
    ['paid', [1]],
  ])('of the unclaimed event %s leaves the other redrivable', async (type, seen) => {
    const k = await aSharedId();
    k.handle({ Refunded: k.ok, Paid: k.ok });
    await k.send(1, {}, 'refunded');
    await k.send(2);
    await k.run(`${DISCARD} --all --type ${type}`);
    k.handle({ refunded: k.ok, paid: k.ok });

    await k.redrive();

    expect(k.seen).toEqual(seen);
    expect(await k.json('events list --status discarded')).toMatchObject([{ type }]);
  });

  it('of an unclaimed event does not cover another that takes its ID, and is then parked', async () => {
    const k = await aSharedId();
    k.handle({ Refunded: k.ok, Paid: k.ok });
    await k.send(1, {}, 'refunded');
    await k.send(2);
    await k.run(`${DISCARD} --all --type refunded`);
    k.handle({ paid: broken });
    await k.redrive();
    k.handle({ paid: k.ok });

    await k.redrive();

    expect(k.seen).toEqual([2]);
  });

  it('of an expired event leaves a failing event with its ID', async () => {
    const k = await aSharedId();
    k.handle({ paid: down }, DATED);
    await k.send(1, { at: '2020-01-01T00:00:00Z' });
    await k.deliver('e1', 'paid', { n: 2, at: k.at });

    await k.run(`${DISCARD} --all --because expired`);
    k.handle({ paid: k.ok }, DATED);
    await k.pass(10);

    expect(k.seen).toEqual([2]);
  });

  it('of an event that SQS has moved leaves a failing event with another payload', async () => {
    const k = await aSharedId();
    k.handle({ paid: down });
    await k.deliver('e1', 'paid', { n: 2 });
    k.moveToDlq(1);

    await k.run(`${DISCARD} --all`);
    k.handle({ paid: k.ok });
    await k.pass(10);

    expect(k.seen).toEqual([2]);
  });
});

describe("history's cleanup", () => {
  it('does not park an applied event after the redrive of another with its ID', async () => {
    const k = await aSharedId();
    k.handle({ Refunded: k.ok, paid: k.ok }, DATED);
    await k.send(1, { at: k.at }, 'refunded');
    await k.send(2, { at: k.at });
    k.handle({ refunded: k.ok, paid: k.ok }, DATED);
    await k.redrive();
    await k.redrive('--process-ambiguous');

    await k.passDays(15);

    expect([await k.parked(), k.seen]).toEqual([[], [2, 1]]);
  });

  it("finishes the record of a second event that took the ID after the first one's record had expired", async () => {
    const k = await aSharedId();
    k.handle({ Refunded: k.ok, Paid: k.ok });
    await k.send(1, {}, 'refunded');
    await k.send(2);
    await k.run(`${DISCARD} --all --type refunded`);
    const [{ eventId }] = await k.json('events list --status parked');
    await k.passDays(40);
    k.handle({ paid: k.ok });
    await k.redrive('--process-expired');

    await k.passDays(1);

    expect([k.seen, await k.services.history?.read(`shop#${eventId}`)]).toMatchObject([[2], { state: 'finished' }]);
  });
});
