import { describe, expect, it } from 'vitest';
import { setFields } from '../../../cli/send/set-fields.ts';
import { valueAt } from '../../../lambda/core/unknown-value.ts';
import { hmac, meta } from '../../../lambda/oncehook.ts';
import { eventsAt } from '../../../lambda/providers/engine/batch.ts';
import { receiverOf } from './a-source.ts';

const preset = (body: 'json' | 'text' | 'json-or-form-payload' = 'json') =>
  hmac({ header: 'x-signature', id: 'body-hash', redelivers: false, body });
const nested = (levels: number): string => `{"a":${'['.repeat(levels - 1)}${']'.repeat(levels - 1)}}`;
const objects = (count: number): string => `{"a":[${'{},'.repeat(count - 2)}12345678901234567890]}`;

it.each([
  ['500 levels', nested(500), 200],
  ['501 levels', nested(501), 413],
  ['100,000 levels', nested(100_000), 413],
  ['250,000 objects and arrays', objects(250_000), 200],
  ['250,001 objects and arrays', objects(250_001), 413],
  ['brackets in a string, after an escaped quote', JSON.stringify({ a: `"${'['.repeat(2000)}` }), 200],
  ['deep nesting after a string that ends in a backslash', `{"b":"\\\\",${nested(501).slice(1)}`, 413],
])('a JSON body with %s is judged by the limits', async (_what, body, status) => {
  const { deliver, handled } = await receiverOf(preset());

  expect([(await deliver(body)).statusCode, handled.length]).toEqual([status, status === 200 ? 1 : 0]);
});

it.each([
  [500, 200],
  [501, 413],
])('a form whose payload has %i levels gets %i', async (levels, status) => {
  const { deliver } = await receiverOf(preset('json-or-form-payload'));

  for (const mark of ['', '\uFEFF'])
    expect((await deliver(`${mark}payload=${encodeURIComponent(nested(levels))}`)).statusCode).toBe(status);
});

it('a text body can have any number of brackets', async () => {
  const { deliver } = await receiverOf(preset('text'));

  expect(await deliver(nested(501))).toMatchObject({ statusCode: 200 });
});

it('send --set names the nesting limit, for the body and for the value', () => {
  expect(setFields(Buffer.from(nested(500)), ['b=1'], false).body).toHaveLength(nested(500).length + 6);
  expect(() => setFields(Buffer.from(nested(100_000)), ['b=1'], false)).toThrow('more than 500 levels');
  expect(() => setFields(Buffer.from('{}'), [`b=${nested(50_000)}`], false)).toThrow('more than 500 levels');
});

describe('a WhatsApp change', () => {
  const each = <Item>(length: number, make: (n: number) => Item) => Array.from({ length }, (_, n) => make(n));
  const statuses = (count: number) => each(count, (n) => ({ id: `w${n}`, status: 'sent', recipient_id: `${n}` }));
  const change = (value: object) => ({ entry: [{ id: '1', changes: [{ field: 'messages', value }] }] });
  const contactsIn = (value: object) =>
    eventsAt(meta(), change(value))?.map((event) => valueAt(event, ['value', 'contacts']));

  // Each event copies `field`, `value`, `entry`, `statuses` and the other fields.
  it.each([
    [1000, 996, 200],
    [1000, 997, 413],
    [2000, 40_000, 413],
  ])('with %i statuses and %i other fields gets %i', async (count, fields, status) => {
    const { deliver } = await receiverOf(meta(), ['other']);
    const others = Object.fromEntries(each(fields, (n) => [`f${n}`, 1]));

    expect((await deliver(change({ statuses: statuses(count), ...others }))).statusCode).toBe(status);
  });

  it('gives each event all of 100 contacts', () => {
    const contacts = each(100, (n) => ({ wa_id: `${n}` }));

    expect(contactsIn({ statuses: statuses(2), contacts })).toEqual([contacts, contacts]);
  });

  it("gives each event its own of 101 contacts, and the first also those that are nobody's", () => {
    const contacts = each(101, (n) => ({ wa_id: `${n}` }));

    expect(contactsIn({ statuses: statuses(100), contacts })).toEqual([
      [contacts[0], contacts[100]],
      ...contacts.slice(1, 100).map((contact) => [contact]),
    ]);
  });
});
