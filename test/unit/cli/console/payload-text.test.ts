import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { visible } from '../../../../cli/console/web/format.ts';
import {
  decodeText,
  findEntry,
  indentJson,
  PAGE_CHARACTERS,
  pageOffsets,
} from '../../../../cli/console/web/payload-text.ts';

it('indents JSON as JSON.stringify does, whatever its whitespace', async () => {
  const property = fc.property(fc.jsonValue(), fc.constantFrom('', '\t', ' \r'), (value, gap) => {
    expect(indentJson(JSON.stringify(value, null, gap))).toBe(JSON.stringify(value, null, 2));
  });
  await fc.assert(property, { seed: 1, numRuns: 200 });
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

/** Expects each event to be found in its own entry, whose field `n` is its position and follows its ID. */
function expectEntries(sent: string, eventIds: readonly string[]): void {
  const json = indentJson(sent) ?? '';

  const found = eventIds.map((eventId, index) => {
    const { at, term } = findEntry(json, eventId, index) ?? expect.fail(`${eventId} was not found`);
    expect(json.startsWith(term, at)).toBe(true);
    return Number(/"n": (\d+)/.exec(json.slice(at))?.[1]);
  });

  expect(found).toEqual([...eventIds.keys()]);
}

it.each([
  ['an ID that starts another ID', '[{"id":"EV46","n":0},{"id":"EV4","n":1}]', ['EV46', 'EV4']],
  ['an ID that another entry names', '{"events":[{"id":"A","n":0},{"id":"B","of":[{"id":"A"}],"n":1}]}', ['A', 'B']],
  ['escaped characters', '[{"id":"w.A+(=","n":0},{"id":"W\\/\\"1\\"","n":1}]', ['w.A+(=', 'W/"1"']],
  ['equal numbers in other fields', '[{"from":1,"to":2,"n":0},{"from":2,"to":1,"n":1}]', ['1|2', '2|1']],
])('finds each entry of a batch with %s', (_, sent, eventIds) => expectEntries(sent, eventIds));

it("finds each of WhatsApp's statuses, although other objects lie at the same depth", () => {
  const statuses = ['a|sent', 'a|read', 'b|sent', 'b|read'];
  const listed = statuses.map((id, n) => ({ id: id[0], status: id.slice(2), n }));
  const value = { contacts: [{ wa_id: '1' }], statuses: listed };

  expectEntries(JSON.stringify({ entry: [{ changes: [{ value }] }] }), statuses);
});

it('does not take a WhatsApp change for the status at the same position', () => {
  const statuses = ['a|sent', 'a|delivered', 'a|read', 'b|delivered'];
  const listed = statuses.map((id, n) => ({ id: id[0], status: id.slice(2), n }));
  const changes = [listed.slice(0, 2), listed.slice(2)].map((each) => ({ value: { statuses: each } }));

  expectEntries(JSON.stringify({ entry: [{ changes }] }), statuses);
});

it('finds a Messenger message, although the type in its ID is not in the body', () => {
  const messaging = ['m1', 'm2'].map((mid, n) => ({ message: { mid }, n }));

  expectEntries(JSON.stringify({ entry: [{ messaging }] }), ['m1|messaging.message', 'm2|messaging.message']);
});

it.each(['A', 'body_9c4f'])('finds no entry for %s, which two other entries or none hold', (eventId) => {
  expect(findEntry(JSON.stringify([{ of: 'A' }, { of: 'A' }, {}], null, 2), eventId, 2)).toBeUndefined();
});

it('does not decode invalid UTF-8', () => {
  expect(decodeText(Uint8Array.of(0x61, 0xff).buffer)).toBeUndefined();
});

it('escapes control and direction characters', () => {
  expect(visible('a\u202eb\u001b\né🙂')).toBe('a\\u202eb\\u001b\né🙂');
});
