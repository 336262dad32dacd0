import { aMailer } from './a-mailer.ts';

/** The mail API is down, and the receipts of `a1` for `cus_a` and `b1` for `cus_b` have failed. */
export async function aMailOutage(options = {}) {
  const m = await aMailer(options);
  m.api.fail();
  await m.payAs('cus_a', 'a1');
  await m.payAs('cus_b', 'b1');
  await m.consume();
  const idsOf = async (line: string) => (await m.json(`${line} --messages --yes`)).map(({ id }) => id);
  return {
    ...m,
    park: (flags: string) => idsOf(`events park ${flags}`),
    retry: (flags: string) => idsOf(`events retry ${flags}`),
  };
}
