import { expect, it } from 'vitest';
import { defineSources, type Handler, hmac } from '../../../../../lambda/oncehook.ts';
import { SHOP } from '../../../../support/flows/a-receiver.ts';
import { createTestSystem } from '../../../../support/history/test-system.ts';

it('events list says which event a superseded twin duplicates, in text only', async () => {
  const paid: Handler = async (_event, work) => {
    work.alsoOnce('payment:1');
    work.emit('receipt.requested', {});
  };
  const h = await createTestSystem({ sources: defineSources({ shop: { provider: hmac(SHOP), on: { paid } } }) });
  for (const id of ['e1', 'e2']) await h.deliver(id);

  const [, twin, first] = (await h.run('events list')).printed;

  expect(twin).toMatch(/^superseded .* shop e2 .* duplicate of shop e1$/);
  expect(first).not.toContain('duplicate');
  for (const line of ['events list', 'events show shop e2'])
    expect((await h.json(line))[0]).not.toHaveProperty('duplicateOf');
});
