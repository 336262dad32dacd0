/** Erases what 0.24.0 has stored or erased. */
import { gunzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { oneSource } from '../../support/releases/one-source.ts';

const ANN = 'ann@example.com';
const ann = { id: 'a', type: 'paid', customer: 'cus_ann', email: ANN };
const other = (id: string) => ({ id, type: 'paid', customer: `cus_${id}`, padding: 'x'.repeat(11_000) });
const erase = (selection: string): string => `events erase ${selection} --complete --whole-batch --reason x --yes`;

async function aShop() {
  const shop = await oneSource(({ hmac }) => ({
    provider: hmac({ header: 'x-signature', id: '$.id', type: '$.type', batch: '$', redelivers: true }),
    process: 'queued',
    tags: ({ body }: { readonly body: unknown }) => [Object(body).customer],
  }));
  /** The number of bodies with Ann's address, in the bucket and in history. */
  async function bodies(): Promise<number> {
    const inHistory = (await shop.items()).flatMap(({ payload }) => (payload?.B ? [gunzipSync(payload.B)] : []));
    return [...shop.stored.values(), ...inHistory].filter((bytes) => Buffer.from(bytes).includes(ANN)).length;
  }
  await shop.send(shop.earlier('0.24.0'), { body: [ann, other('b')] });
  return { ...shop, bodies };
}

it.each(['--tag cus_ann', `--payload-value ${ANN}`])('`%s` erases its batches', async (selection) => {
  const { current, earlier, send, bodies } = await aShop();
  await send(earlier('0.24.0'), { body: [other('c'), ann] });

  expect([await bodies(), await current.run(erase(selection)), await bodies()]).toEqual([4, 0, 0]);
});

it.each(['shop a', `--payload-value ${ANN}`])(
  'a tag only reports the bodies that its erasure has left, and `%s` erases them',
  async (selection) => {
    const { current, earlier, send, bodies } = await aShop();
    await earlier('0.24.0').run(erase('--tag cus_ann'));
    await send(earlier('0.24.0'), { body: [other('c'), ann] });

    expect([await current.run(erase('--tag cus_ann')), await bodies()]).toEqual([2, 3]);
    expect([await current.run(erase(selection)), await bodies()]).toEqual([0, 0]);
  },
);

it("its functions keep the hashes of a tombstone's tags, and apply the erased event only once", async () => {
  const { current, earlier, send, bodies, result } = await aShop();
  await current.run(erase('--tag cus_ann'));
  await send(earlier('0.24.0'), { body: [other('c'), ann] });

  expect([await current.run(erase('--tag cus_ann')), await bodies()]).toEqual([0, 0]);
  expect(await result()).toEqual({ applied: 3, parked: [] });
});
