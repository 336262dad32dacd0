/** A complete erasure deletes only its own events' parked work, and names what it could not check. */
import { describe, expect, it } from 'vitest';
import { Permanent } from '../../../lambda/oncehook.ts';
import { SHOP } from '../../support/flows/a-receiver.ts';
import { aKeeper } from '../../support/history/a-keeper.ts';
import { aSharedId, down } from '../../support/history/a-shared-id.ts';

const erase = (selection: string): string => `events erase ${selection} --complete --reason request --yes`;

describe('two customers whose unclaimed events have one ID', () => {
  async function bothParked() {
    const k = await aSharedId();
    k.handle({ Paid: k.ok });
    for (const n of [1, 2]) await k.send(n, { customer: `cus_${n}` });
    return k;
  }

  it.each([
    ['cus_1', [2]],
    ['cus_2', [1]],
  ])('lose only the event of %s to its erasure', async (customer, seen) => {
    const k = await bothParked();

    const { code } = await k.run(erase(`--tag ${customer}`));
    k.handle({ paid: k.ok });
    await k.redrive();

    expect([code, k.seen, await k.parked()]).toEqual([0, seen, []]);
  });

  it("keep the other's event parked if its redrive still finds no handler", async () => {
    const k = await bothParked();
    await k.run(erase('--tag cus_1'));

    await k.redrive();

    expect(await k.parked()).toHaveLength(1);
  });

  it('are told apart by an erasure by ID, which names the event that it leaves', async () => {
    const k = await bothParked();

    const { code, notes } = await k.run(erase('shop e1'));

    expect([code, (await k.parked()).length]).toEqual([2, 1]);
    expect(notes).toContain('shares its ID with a selected event');
  });
});

it('an erasure names, and does not delete, another payload that SQS has moved under an erased ID', async () => {
  const k = await aSharedId();
  k.handle({ paid: k.ok });
  await k.send(2);
  k.moveToDlq(1);

  const { code, notes } = await k.run(erase('--tag cus_7'));

  expect([code, notes, (await k.parked()).length]).toEqual([2, expect.stringContaining('shares its ID'), 1]);
});

it('a repeated erasure still leaves that payload, although history no longer has the hash of the erased one', async () => {
  const k = await aSharedId();
  k.handle({ paid: k.ok });
  await k.send(2);
  k.moveToDlq(1);
  await k.run(erase('shop e1'));

  const { code, notes } = await k.run(erase('shop e1'));

  expect([code, notes, (await k.parked()).length]).toEqual([2, expect.stringContaining('shares its ID'), 1]);
});

it("a repeated erasure deletes the erased event's own payload, which SQS has moved since", async () => {
  const k = await aSharedId();
  k.handle({ paid: k.ok });
  await k.send(1);
  const { body } = await k.run('events show shop e1 --body');
  await k.run(erase('shop e1'));
  k.moveBodyToDlq(body);

  const { code } = await k.run(erase('shop e1'));

  expect([code, [...k.kept.keys()]]).toEqual([0, []]);
});

describe('a parked message', () => {
  async function parkedFor(days: number) {
    const k = await aKeeper();
    k.api.fail(() => new Permanent('bad'));
    await k.payAs('cus_1', 'p1');
    await k.pass(1);
    await k.passDays(days);
    return k;
  }

  it("is named by an erasure by tag after its event's record has expired, until it is discarded", async () => {
    const k = await parkedFor(40);

    const { code, notes } = await k.run(erase('--tag cus_1'));
    expect(code).toBe(2);
    expect(notes).toMatch(/Not checked: 1 parked item.*\n.*p1.*history has no record.*\n.*--payload-value/);
    await k.run('dlq discard --queue outbox --all --reason request --yes');

    expect((await k.run(erase('--tag cus_1'))).code).toBe(0);
  });

  it("does not hold up another customer's erasure while its event has a record", async () => {
    const k = await parkedFor(1);

    expect((await k.run(erase('--tag someone_else'))).code).toBe(0);
  });
});

describe('a changed retry', () => {
  it('is named by a complete erasure of the first ID, and erased by its own', async () => {
    const k = await aSharedId();
    k.handle({ paid: k.ok });
    await k.send(1);
    await k.send(2);
    const [{ eventId }] = await k.parked();

    const { code, notes } = await k.run(erase('shop e1'));
    expect([code, notes]).toEqual([2, expect.stringContaining(eventId)]);

    expect([(await k.run(erase(`shop e1 ${eventId}`))).code, await k.parked()]).toEqual([0, []]);
  });

  it('of an erased event stores nothing in history, and can still be applied as another event', async () => {
    const k = await aSharedId();
    k.handle({ paid: k.ok });
    await k.send(1);
    await k.run(erase('--tag cus_7'));

    await k.send(2);

    const [{ eventId }] = await k.parked();
    const record = await k.services.history?.read(`shop#${eventId}`);
    expect([record?.tags, record?.bodyHash]).toEqual([[], undefined]);
    await k.redrive('--process-ambiguous');
    expect(k.seen).toEqual([1, 2]);
  });
});

it('a complete erasure discards a failing event that was resent with its right type', async () => {
  const k = await aSharedId();
  k.handle({ paid: k.ok }, { ...SHOP, type: undefined });
  await k.send(1);
  k.handle({ paid: down });
  await k.deliver('e1', 'paid', { n: 1 });

  const { code } = await k.run(erase('shop e1'));
  k.handle({ paid: k.ok });
  await k.pass(10);

  expect([code, k.seen, await k.parked()]).toEqual([0, [], []]);
});
