/** What `events retry`, `events park` and `events erase` do with repairs. */
import { describe, expect, it } from 'vitest';
import { hmac } from '../../../../../lambda/oncehook.ts';
import { SHOP } from '../../../../support/flows/a-receiver.ts';
import { aBadRelease, aLedger, TENFOLD } from '../../../../support/history/a-bad-release.ts';

const REPAIR = 'events repair tenfold --source ledger --release bad --yes';
const REPAIRS = 'repair:tenfold:ledger';
const CORRECT = { before: 1, b1: 1, b2: 1, after: 1 };

describe.each(['retry', 'park'])('events %s', (command) => {
  it('with --source covers the repairs of that source, which events list leaves out', async () => {
    const h = await aBadRelease({ repairs: { tenfold: { paid: () => Promise.reject(new Error('down')) } } });
    await h.run(REPAIR);
    await h.workAll();

    const listed = await h.json('events list --source ledger --status failed');
    const ofShop = await h.json(`events ${command} --source shop --yes`);
    const ofLedger = await h.json(`events ${command} --source ledger --yes`);

    expect([listed, ofShop, ofLedger.map(({ source }) => source)]).toEqual([[], [], [REPAIRS, REPAIRS]]);
  });
});

it("events park with a repair's source says that it misses the queued ones, and names --stop", async () => {
  const h = await aBadRelease();
  await h.run(REPAIR);

  expect((await h.run(`events park --source ${REPAIRS} --yes`)).notes).toContain('events repair tenfold --stop');
});

describe('events erase', () => {
  const ERASE = 'events erase --reason request --yes';
  const dataOf = async (h: Awaited<ReturnType<typeof aBadRelease>>, id: string) =>
    JSON.stringify((await h.items()).filter((item) => item['id']?.S?.endsWith(`#${id}`))).match(
      /"payload"|"envelope"|cus_7/g,
    );

  it.each(['ledger b1', 'b1', '--tag cus_7', '--source ledger'])(
    '%s erases a repair whose code was removed, before and after its event has expired',
    async (selection) => {
      for (const daysLater of [0, 20]) {
        const h = await aBadRelease();
        await h.passDays(13);
        await h.run(REPAIR);
        await h.workAll();
        h.release('next');
        await h.passDays(daysLater);
        expect(await dataOf(h, 'b1')).not.toBeNull();

        const { code, printed } = await h.run(`${ERASE} ${selection}`);

        expect([code, printed.includes('ledger b1  erased')]).toEqual([0, daysLater === 0]);
        expect(await dataOf(h, 'b1')).toBeNull();
      }
    },
  );

  it('is not undone by a repair that is still queued, and spares the repairs of other events', async () => {
    const h = await aBadRelease();
    await h.run(REPAIR);

    await h.run(`${ERASE} b1`);
    await h.workAll();

    expect([await dataOf(h, 'b1'), await h.balances()]).toEqual([null, CORRECT]);
    expect((await h.run(`events show ${REPAIRS} b2 --body`)).body).toContain('cus_7');
  });

  it("erases the repairs' copy of a batch", async () => {
    const h = await aLedger();
    h.release('bad', { provider: hmac({ ...SHOP, batch: '$' }), ...TENFOLD });
    await h.sendSigned('ledger', { body: JSON.stringify(['e1', 'e2'].map((id) => ({ id, type: 'paid' }))) });
    await h.workAll();
    await h.run(`${REPAIR} --accept-warnings`);
    await h.workAll();

    const { printed } = await h.run(`${ERASE} e1 --whole-batch`);

    expect(printed).toHaveLength(4);
    expect(JSON.stringify(await h.items())).not.toMatch(/"payload"|"envelope"/);
  });
});
