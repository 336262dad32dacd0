import { describe, expect, it } from 'vitest';
import { aParkedReceipt, DISCARD, PARK } from '../../support/history/a-parked-receipt.ts';

describe('a discarded message', () => {
  it.each([
    ['emitted', ['right']],
    ['discarded', []],
  ])('reads %s everywhere after a replay that emits %j', async (status, addresses) => {
    const { run, replayTo, statuses, json, call } = await aParkedReceipt();
    await run(DISCARD);

    await replayTo(...addresses);

    expect(await statuses()).toEqual([status]);
    expect(await json(`events list --message-status ${status}`)).toMatchObject([{ messages: [{ status }] }]);
    expect(await call('events')).toMatchObject({ events: [{ messages: [{ status }] }] });
    expect((await run(PARK)).notes).toContain(`${addresses.length} message`);
  });
});

it('a held message reads held in every text, and keeps its status in JSON', async () => {
  const { run, replayTo, statuses, json } = await aParkedReceipt();
  await run(DISCARD);
  await replayTo('right');

  await run(PARK);

  expect(await statuses()).toEqual(['held']);
  expect(await json('events list')).toMatchObject([{ messages: [{ status: 'parked', isHeld: true }] }]);
});
