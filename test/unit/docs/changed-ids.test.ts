/** Follows the procedure under "Doctor reports body mismatches" for a source that is already deployed. */
import { expect, it } from 'vitest';
import { hours, toIso } from '../../../lambda/core/time.ts';
import { hmac } from '../../../lambda/oncehook.ts';
import { sectionOf } from '../../support/docs/pages.ts';
import { runSample } from '../../support/docs/run-sample.ts';
import { SHOP } from '../../support/flows/a-receiver.ts';
import { oneSource } from '../../support/releases/one-source.ts';

const PROCEDURE = sectionOf('docs/operations/troubleshooting.md', 'Doctor reports body mismatches');

it('applies a skipped event and separates later ones, but applies no retry again', async () => {
  const options = { ...SHOP, uniqueIds: true };
  const h = await oneSource(() => ({ provider: hmac(options) }));
  const orderAt = (id: number) =>
    ['order.paid', 'order.refunded'].map((type) => ({ body: { id, type, created_at: toIso(h.clock.now()) } }));
  const early = orderAt(1001);
  await h.send(h.current, ...early);

  const code = /(?<=```ts\n).*?(?=```)/s.exec(PROCEDURE)?.[0].replace(/2099[^']*/, toIso(h.clock.now())) ?? '';
  const changed = h.redefine(() => ({ provider: hmac(options), id: runSample(code).eventId }));
  h.clock.advance(hours(1));
  const late = orderAt(1002);
  await h.send(changed, ...early, ...late, ...early, ...late);

  expect(await h.balances()).toEqual({
    1001: 1,
    '1001:order.refunded': 1,
    '1002:order.paid': 1,
    '1002:order.refunded': 1,
  });
});
