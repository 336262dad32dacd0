import { describe, expect, it } from 'vitest';
import { parseLocation, parsePath } from '../../../../lambda/providers/engine/location.ts';

describe('parseLocation', () => {
  it.each([
    ['header:X-Event-Id', { header: 'x-event-id' }],
    ['$.id', { json: ['id'] }],
    ['$.event-data.message_id.v2', { json: ['event-data', 'message_id', 'v2'] }],
  ])('parses %s', (text, location) => {
    expect(parseLocation(text)).toEqual(location);
  });

  it.each([
    '',
    'id',
    '$',
    '$.',
    '$..id',
    '$.id.',
    '.id',
    'data.id',
    '$.a[0]',
    '$.a.0',
    '$.*',
    '$.a b',
    ' $.id',
    '$.id ',
    '$id',
    'header:',
    'header: x',
    'header:x id',
    'header:x:y',
    'Header:x',
    'header',
    'x-event-id',
  ])('returns undefined for %j', (text) => {
    expect(parseLocation(text)).toBeUndefined();
  });
});

it('parsePath parses $ as the entire body, and requires the $ prefix', () => {
  expect(parsePath('$')).toEqual([]);
  expect(parsePath('$.events')).toEqual(['events']);
  expect(parsePath('events')).toBeUndefined();
  expect(parsePath('')).toBeUndefined();
});
