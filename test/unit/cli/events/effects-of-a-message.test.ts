import { expect, it } from 'vitest';
import { aMailer } from '../../../support/history/a-mailer.ts';

it.each([true, false])("says that a consumer's writes are never recorded, if effects is %s", async (effects) => {
  const h = await aMailer({ effects });
  await h.pay('e1');
  await h.dispatch();
  await h.consume();

  const shown = (await h.run('events show outbox: ledger#e1#1 --effects')).printed.join('\n');

  expect(shown).toMatch(/processed.*Effects: A consumer's writes are never recorded/s);
  expect(shown).not.toContain('effects: true');
});
