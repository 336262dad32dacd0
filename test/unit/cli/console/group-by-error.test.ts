import { expect, it } from 'vitest';
import { groupByError } from '../../../../cli/console/web/group-by-error.ts';
import { listParkedEvents } from '../../../../cli/dlq/parked-rows.ts';
import { aMailingShop } from '../../../support/failed-calls.ts';

it('gives a duplicate key and a missing parent row separate Discard buttons, although both have status 409', async () => {
  const shop = await aMailingShop('handler');
  for (const [id, code] of Object.entries({ e1: '23505', e2: '23503', e3: '23503' })) {
    shop.api.result = { data: null, error: { code }, status: 409 };
    await shop.start(id);
  }

  const groups = groupByError((await listParkedEvents(shop.services)).events);

  expect(groups.map(({ events }) => events.map(({ eventId }) => eventId).toSorted())).toEqual([['e2', 'e3'], ['e1']]);
});
