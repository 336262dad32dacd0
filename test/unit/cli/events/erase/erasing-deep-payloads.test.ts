/** An erasure says where a value may remain in JSON that is inside too many strings to be searched. */
import { DeleteItemCommand } from '@aws-sdk/client-dynamodb';
import { describe, expect, it } from 'vitest';
import { type Handler, hmac, Permanent } from '../../../../../lambda/oncehook.ts';
import { SHOP } from '../../../../support/flows/a-receiver.ts';
import { ANN, anUntaggedMailer, ERASE_ANN } from '../../../../support/history/a-buyer.ts';
import { insideStrings } from '../../../../support/history/embedded-json.ts';
import type { Shop } from './an-erasure.ts';

const DEEP = insideStrings(ANN, 30);

async function handleWith(m: Shop, paid: Handler): Promise<void> {
  m.release('looks-up', { on: { paid } });
  m.api.fail(() => new Permanent('bounced'));
  await m.payAs('cus_7', 'e1').then(m.consume);
}

const expire = (m: Shop, key: string) =>
  m.stage.client.send(new DeleteItemCommand({ TableName: 'history', Key: { id: { S: key } } }));

/** @param fields Are sent as they are, without encoding. */
async function parkForm(m: Shop, fields: string): Promise<void> {
  const on = { paid: () => Promise.reject(new Permanent('no plan')) };
  m.release('forms', { provider: hmac({ ...SHOP, body: 'json-or-form' }), on, tags: () => [] });
  await m.sendSigned('ledger', { body: `id=form&type=paid&${fields}` });
  await expire(m, 'ledger#form');
}

const SCENES = {
  async 'dead letter of ledger e1'(m: Shop) {
    await m.deliver('e1', 'broken', { email: 'bob@example.com', note: DEEP }, 'ledger');
    await expire(m, 'ledger#e1');
  },
  'dead letter of ledger form': (m: Shop) => parkForm(m, `note=${encodeURIComponent(DEEP)}`),
  'dead letter of ledger#e1#1': (m: Shop) =>
    handleWith(m, async (_, work) => void work.emit('receipt', { to: 'bob@example.com', note: DEEP })),
  'inbox row of ledger e1': (m: Shop) =>
    handleWith(m, async (_, work) => {
      await work.step('contact', async () => DEEP);
      throw new Error('unavailable');
    }),
};

describe.each(Object.entries(SCENES))('the %s', (place, arrange) => {
  it('is reported as not searched, with exit code 2, unless a filter excludes it', async () => {
    const m = await anUntaggedMailer();
    await arrange(m);

    const { code, notes } = await m.run(ERASE_ANN);

    expect([code, notes]).toEqual([2, expect.stringContaining(`Could not search the ${place}:`)]);
    expect(notes).not.toContain('The value remains');
    expect(notes).toMatch(/do not discard or erase it.*run its Erase commands if it has the value/s);
    expect((await m.run(`${ERASE_ANN} --source shop`)).code).toBe(0);
  });

  it('does not count as evidence that a value was pasted badly', async () => {
    const m = await anUntaggedMailer();
    await arrange(m);

    expect((await m.run(ERASE_ANN.replace(ANN, '"carl@example.com"'))).code).toBe(2);
  });
});

it("finds a value in the JSON of a dead letter's form", async () => {
  const m = await anUntaggedMailer();
  await parkForm(m, `note=${encodeURIComponent(insideStrings(ANN, 3))}`);

  const { code, notes } = await m.run(ERASE_ANN);

  expect([code, notes]).toEqual([2, expect.stringContaining('The value remains in the dead letter of ledger form.')]);
  expect((await m.run(ERASE_ANN.replace(ANN, 'bob@example.com'))).code).toBe(0);
});

it('does not read the plus sign of a longer address in an unencoded field as a space', async () => {
  const m = await anUntaggedMailer();
  await parkForm(m, `note={"to":"jo+${ANN}"}`);

  expect((await m.run(ERASE_ANN)).code).toBe(0);
});

it('searches a dead letter with half a million ampersands in little CPU time', async () => {
  const m = await anUntaggedMailer();
  await parkForm(m, `note=${encodeURIComponent(insideStrings(ANN, 3))}&${'a&'.repeat(500_000)}`);
  const before = process.cpuUsage();

  const { notes } = await m.run(ERASE_ANN);

  expect(notes).toContain('The value remains in the dead letter');
  expect(process.cpuUsage(before).user).toBeLessThan(2_000_000);
});

it('names only the place that is known to have the value, if another place of the event was not searched', async () => {
  const m = await anUntaggedMailer();
  m.release('leaks', {
    on: {
      async paid(_, work) {
        await work.step('contact', async () => ANN);
        throw new Permanent('no plan');
      },
    },
  });
  await m.deliver('e2', 'paid', { note: DEEP }, 'ledger');

  const { notes } = await m.run(ERASE_ANN);

  expect(notes).toMatch(/The value remains in the inbox row of ledger e2\.\n.*dlq show/);
});
