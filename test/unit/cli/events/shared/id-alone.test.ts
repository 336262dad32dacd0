import { describe, expect, it } from 'vitest';
import { defineSources, hmac } from '../../../../../lambda/oncehook.ts';
import { SHOP } from '../../../../support/flows/a-receiver.ts';
import { createTestSystem } from '../../../../support/history/test-system.ts';

describe('a command that names an event', () => {
  it.each([
    ['events retry e1 --yes', 'failing', 'shop e1  queued for an extra attempt'],
    ['events park e1 --yes', 'failing', 'shop e1  parked'],
    ['events replay e1 --reason again --yes', 'paid', 'shop e1  queued for replay'],
    ['events erase e1 --reason request --yes', 'paid', 'shop e1  erased'],
    ['events export e1', 'paid', 'shop-e1.json'],
    ['inbox show e1', 'paid', 'shop e1'],
    ['inbox clear e1 --reason again --yes', 'paid', 'Cleared shop e1 (was processed).'],
  ])('takes the ID alone: %s', async (line, type, expected) => {
    const h = await createTestSystem();
    await h.deliver('e1', type);

    const { code, printed } = await h.run(line);

    expect([code, printed[0]]).toEqual([0, expect.stringContaining(expected)]);
  });

  it('takes the ID alone: sequence reset', async () => {
    const h = await createTestSystem();
    h.deployOrdered('changed');
    await h.deliver('new', 'changed', { version: 2 });
    await h.deliver('old', 'changed', { version: 1 });

    const { printed, notes } = await h.run('sequence reset old --reason unit --yes');

    expect(printed).toEqual(['Reset shop#cus_7 from 2 to 1.']);
    expect(notes).toContain('events replay shop old');
  });

  it('takes the ID alone without history', async () => {
    const h = await createTestSystem({ isOff: true });
    await h.deliver('e1');

    expect((await h.run('inbox clear e1 --reason again --yes')).code).toBe(0);
  });

  it('changes nothing if two sources have the ID', async () => {
    const h = await createTestSystem();
    for (const source of ['shop', 'lenient']) await h.deliver('e1', 'paid', {}, source);

    const { code, notes } = await h.run('events replay e1 --reason again --yes');

    expect([code, h.queued()]).toEqual([1, []]);
    expect(notes).toContain('Several events match: shop e1, lenient e1');
  });

  it('does not take a source alone for all of its events', async () => {
    const h = await createTestSystem();
    await h.deliver('e1');

    const { code, notes } = await h.run('events erase shop --reason request --yes');

    expect([code, notes]).toEqual([1, expect.stringContaining("shop is a source. Add the event's ID after it.")]);
  });
});

it('events show lists the first twenty events that share a part of their ID, and counts the others', async () => {
  const provider = hmac({ ...SHOP, id: [['$.id', '$.order']] });
  const h = await createTestSystem({ sources: defineSources({ woo: { provider, on: { paid: async () => {} } } }) });
  for (let n = 0; n < 22; n += 1) await h.deliver(`d${n}`, 'paid', { order: '1001' }, 'woo');

  for (const name of ['1001', 'woo 1001']) {
    const { code, printed, notes } = await h.run(`events show ${name}`);

    expect([code, printed]).toEqual([1, []]);
    expect(notes).toMatch(/event\n(processed .* woo 'd\d+\|1001' \(paid\).*\n){20}… and 2 more\noncehook: Several/);
  }
});
