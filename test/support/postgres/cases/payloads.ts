import { expect } from 'vitest';
import { parseJson } from '../../../../lambda/core/encoding/json.ts';
import { toJsonb } from '../../../../lambda/extensions/postgres/jsonb.ts';
import type { Cases, Fixture } from '../fixture.ts';

/** Each payload, and PostgreSQL's text for the stored value. */
export const PAYLOADS = [
  ['{"id":820982911946154508}', '{"id": 820982911946154508}'],
  ['{"comment":{"body":"a\\u0000b"}}', '{"comment": {"body": "a�b"}}'],
  ['{"\\u0000":"\\\\u0000 \\ud83d 😀"}', '{"�": "\\\\u0000 � 😀"}'],
  ['[{"n":-9007199254740993},1.5,null]', '[{"n": -9007199254740993}, 1.5, null]'],
  ['{"$type":"BigInt","value":"1"}', '{"$type": "BigInt", "value": "1"}'],
  ['{"set":1}', '{"set": 1}'],
  ['{"__proto__":{"toJSON":1}}', '{"__proto__": {"toJSON": 1}}'],
  ['"text"', '"text"'],
  ['null', 'null'],
] as const;

export const CREATE_PAYLOADS = 'create table payloads (id serial primary key, body jsonb)';

const save = (f: Fixture, id: string, body: () => unknown) =>
  f.send(
    f.db.handler(async (_event, { tx }) => void (await f.library.savePayload(tx, body()))),
    { id },
  );

export const PAYLOAD_CASES = {
  async 'stores large integers and NUL through toJsonb'(f) {
    await f.sql(CREATE_PAYLOADS);

    for (const [text] of PAYLOADS) await save(f, text, () => toJsonb(parseJson(text)));

    expect(await f.sql('select body::text from payloads order by id')).toEqual(PAYLOADS.map(([, body]) => ({ body })));
  },

  async "leaves a parameter's own toJSON method in effect"(f) {
    await f.sql(CREATE_PAYLOADS);

    await save(f, 'evt_1', () => ({ link: new URL('https://example.com/') }));

    expect(await f.sql('select body from payloads')).toEqual([{ body: { link: 'https://example.com/' } }]);
  },

  async 'explains NUL in a text column'(f) {
    const outcome = await f.send(f.db.handler(async (_event, { tx }) => void (await f.library.credit(tx, 'a\0b', 1))));

    expect(outcome).toMatchObject({ error: { message: expect.stringContaining('cannot hold NUL') } });
  },

  async 'names toJsonb when a payload cannot be stored'(f) {
    await f.sql(CREATE_PAYLOADS);
    // Skip the bigint body for Prisma, which accepts it.
    const bodies = [{ text: 'a\0b' }, ...(f.library.name.startsWith('Prisma') ? [] : [{ id: 820982911946154508n }])];

    for (const [n, body] of bodies.entries())
      expect(await save(f, `evt_${n}`, () => body)).toMatchObject({
        error: { message: expect.stringContaining('toJsonb') },
      });
  },
} satisfies Cases;
