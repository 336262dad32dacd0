import { expect, it } from 'vitest';
import { aParkedReceipt, DISCARD, PARK, REDRIVE } from '../../support/history/a-parked-receipt.ts';

it('a discarded message reads discarded everywhere, and cannot be parked', async () => {
  const { run, statuses, json, call } = await aParkedReceipt();
  const status = 'discarded';

  await run(DISCARD);

  expect(await statuses()).toEqual([status]);
  expect(await json(`events list --message-status ${status}`)).toMatchObject([{ messages: [{ status }] }]);
  expect(await call('events')).toMatchObject({ events: [{ messages: [{ status }] }] });
  expect((await run(PARK)).notes).toContain('0 messages');
});

it('a held message reads held in every text, and keeps its status in JSON', async () => {
  const { run, statuses, json } = await aParkedReceipt();
  await run(REDRIVE);

  await run(PARK);

  expect(await statuses()).toEqual(['held']);
  expect(await json('events list')).toMatchObject([{ messages: [{ status: 'parked', isHeld: true }] }]);
});
