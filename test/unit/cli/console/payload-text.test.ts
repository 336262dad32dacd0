import fc from 'fast-check';
import { expect, it } from 'vitest';
import { visible } from '../../../../cli/console/web/format.ts';
import {
  decodeText,
  findEntry,
  indentJson,
  PAGE_CHARACTERS,
  pageOffsets,
} from '../../../../cli/console/web/payload-text.ts';

it('indents JSON as JSON.stringify does, whatever its whitespace', () => {
  const property = fc.property(fc.jsonValue(), fc.constantFrom('', '\t', ' \r'), (value, gap) => {
    expect(indentJson(JSON.stringify(value, null, gap))).toBe(JSON.stringify(value, null, 2));
  });
  fc.assert(property, { seed: 1, numRuns: 200 });
});

it('keeps numbers, escapes, key order and repeated keys as sent', () => {
  const sent = String.raw`{"b":820982911946154508123,"b":1.10,"1":[-0,1e999],"c":"\u00e9\\"}`;

  expect(indentJson(sent)?.replaceAll(/\s/g, '')).toBe(sent);
});

it('does not indent forms, broken JSON or extreme nesting', () => {
  for (const text of ['', 'a=1&b=2', '{"a":"', '['.repeat(50_000) + ']'.repeat(50_000)])
    expect(indentJson(text)).toBeUndefined();
});

it('splits a long line into bounded pages of whole characters', () => {
  const text = `a${'🙂'.repeat(PAGE_CHARACTERS)}`;

  const pages = pageOffsets(text).map((start, n, offsets) => text.slice(start, offsets[n + 1]));

  expect(pages.join('')).toBe(text);
  expect(pages.map((page) => page.isWellFormed() && page.length <= PAGE_CHARACTERS)).toEqual([true, true, true]);
});

it.each([
  ['an ID that starts another ID', 'EV4', '"id": "EV4"', [{ id: 'EV46' }, { id: 'EV4' }]],
  ['an ID with special characters', 'w.A+(=', '"id": "w.A+(="', [{ id: 'wxAA(=' }, { id: 'w.A+(=' }]],
  [
    'a joined ID',
    'CAPTURE|p2',
    '"psp": "p2"',
    [
      { code: 'CAPTURE', psp: 'p1' },
      { code: 'CAPTURE', psp: 'p2' },
    ],
  ],
  [
    'a joined ID of numbers',
    '7|2',
    '"event": 2,',
    [
      { event: 12, portal: 7 },
      { event: 2, portal: 7 },
    ],
  ],
])('finds the entry of a batch by %s', (_, eventId, line, batch) => {
  const json = JSON.stringify(batch, null, 2);

  const { at } = findEntry(json, eventId) ?? expect.fail('no entry was found');

  expect(json.slice(json.lastIndexOf('\n', at), json.indexOf('\n', at)).trim()).toBe(line);
});

it.each(['EV1', 'EV3'])('finds no entry for %s, which is the value of two fields or of none', (eventId) => {
  expect(findEntry(JSON.stringify([{ id: 'EV2', parent: 'EV1' }, { id: 'EV1' }], null, 2), eventId)).toBeUndefined();
});

it('does not decode invalid UTF-8', () => {
  expect(decodeText(Uint8Array.of(0x61, 0xff).buffer)).toBeUndefined();
});

it('escapes control and direction characters', () => {
  expect(visible('a\u202eb\u001b\né🙂')).toBe('a\\u202eb\\u001b\né🙂');
});
