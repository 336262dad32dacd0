import { expect, it } from 'vitest';
import { aParkingShop, provider } from '../../../support/history/a-parking-shop.ts';

it.each(['$.id', 'delivery'] as const)(
  'links a batch with an unusable entry to its section, with id: %s',
  async (id) => {
    const shop = await aParkingShop();
    await shop.deploy({ provider: provider({ id, batch: '$', eventTime: undefined as never }) });
    await shop.post(JSON.stringify([{ id: 'e1', kind: 'paid' }]));
    const [{ eventId }] = await shop.json('dlq list');

    expect((await shop.oncehook('dlq', 'show', eventId)).output).toContain('parked.md#delivery');
  },
);
