/** Every command that reaches a message also reaches its children. */
import { describe, expect, it } from 'vitest';
import { ANN } from '../../../support/history/a-buyer.ts';
import { aShippingChain } from '../../../support/history/a-shipping-chain.ts';

const CONSUMED = ['receipt consumed', 'mail consumed', 'survey consumed'];

describe.each([
  ['a short ID', 'a'],
  ['an ID that makes its messages too long for a key', 'x'.repeat(250)],
])('for an event with %s,', (_name, id) => {
  async function withMail(fault: 'down' | 'broken') {
    const m = await aShippingChain();
    m.api.down.set('mail', fault);
    await m.buy(id).then(() => m.pass(2));
    m.api.down.clear();
    const [{ messages }] = await m.json(`events show ledger ${id}`);
    return { ...m, messages, statuses: () => m.statuses(`ledger ${id}`) };
  }

  it('`events show` puts each child under its parent', async () => {
    const m = await withMail('down');
    await m.pass(10);

    const [{ messages }] = await m.json(`events show ledger ${id}`);

    expect(messages.map(({ parentId }: { parentId?: string }) => parentId ?? null)).toEqual([
      null,
      messages[0].id,
      messages[1].id,
    ]);
    expect((await m.run(`events show ledger ${id}`)).printed.join('\n')).toMatch(
      /message {5}receipt: consumed.*\n {2}message {5}-> mail: consumed.*\n {2}message {7}-> survey: consumed/,
    );
  });

  it("`events list` finds it by its child's status", async () => {
    const m = await withMail('down');

    expect((await m.run('events list --message-status failed')).printed.join()).toContain('mail: failed');
    expect(await m.json('events list --message-status parked')).toEqual([]);
  });

  it.each([`ledger ${id}`, `--tag ${ANN}`, '--all --topic mail'])(
    '`events park --messages %s` stops its child',
    async (selection) => {
      const m = await withMail('down');

      expect((await m.run(`events park --messages ${selection} --reason wrong --yes`)).code).toBe(0);
      await m.pass(10);
      expect(await m.statuses()).toEqual(['receipt consumed', 'mail parked']);

      await m.run(`dlq redrive --queue outbox --id ${m.messages[1].id}`).then(() => m.pass(3));
      expect(await m.statuses()).toEqual(CONSUMED);
    },
  );

  it('`events park --messages` stops a child that has had no attempt', async () => {
    const m = await aShippingChain();
    await m.buy(id).then(m.consume);

    await m.run(`events park --messages ledger ${id} --reason wrong --yes`).then(() => m.pass(10));

    expect(m.api.calls).toEqual([`receipt ${ANN}`]);
  });

  it('`events retry --messages` hurries its child', async () => {
    const m = await withMail('down');

    expect(await m.json(`events retry --messages ledger ${id} --yes`)).toMatchObject([{ id: m.messages[1].id }]);
  });

  it.each([`--id ledger#${id}`, `--tag ${ANN}`, '--source ledger'])(
    '`dlq redrive %s` sends its child',
    async (selection) => {
      const m = await withMail('broken');

      await m.run(`dlq redrive --queue outbox ${selection} --yes`).then(() => m.pass(3));

      expect(await m.statuses()).toEqual(CONSUMED);
    },
  );

  it('`dlq discard` ends its child, and so the chain', async () => {
    const m = await withMail('broken');

    await m.run(`dlq discard --id ${m.messages[1].id} --reason wrong --yes`).then(() => m.pass(3));

    expect(await m.statuses()).toEqual(['receipt consumed', 'mail discarded']);
  });

  it("a child's ID leads to the event, in the CLI and in the console", async () => {
    const m = await withMail('broken');
    const child = m.messages[1].id;

    expect((await m.run(`events show ${child}`)).notes).toContain('Pass its event instead');
    expect(await m.call(`events?q=${encodeURIComponent(child)}`)).toMatchObject({ events: [{ eventId: id }] });
  });
});

it("a tenant's commands reach only its own children", async () => {
  const m = await aShippingChain({ findTenant: (id: string) => ({ id, secrets: id }) });
  m.api.down.set('mail', 'down');
  const body = JSON.stringify({ id: 'a', type: 'paid', email: ANN });
  for (const tenant of ['acme', 'globex']) await m.sendSigned(`ledger/${tenant}`, { body, secret: tenant });
  await m.pass(2);
  m.api.down.clear();

  await m.run('events park --messages --tenant acme --reason wrong --yes').then(() => m.pass(10));

  expect(await m.json('dlq list --queue outbox --tenant acme')).toMatchObject([{ topic: 'mail' }]);
  expect(await m.json('dlq list --queue outbox --tenant globex')).toEqual([]);
  expect(await m.statuses('ledger a --tenant globex')).toEqual(CONSUMED);
});
