import { describe, expect, it } from 'vitest';
import type { WebhookEvent } from '../../../lambda/core/handler/handler.ts';
import { isPermanent } from '../../../lambda/core/handler/handler-errors.ts';
import { type EventOrder, readOrder } from '../../../lambda/core/inbox/order.ts';

const event: WebhookEvent = {
  source: 'bazaar',
  id: 'e1',
  type: 'account.updated',
  body: {},
  rawBody: new Uint8Array(),
  headers: {},
  receivedAt: '2026-12-01T00:00:00.000Z',
  occurredAt: undefined,
};
const read = (resource: unknown, sequence: unknown): EventOrder =>
  readOrder({ resource: () => resource as string, sequence: () => sequence as string }, event);
const refusal = (resource: unknown, sequence: unknown): unknown => {
  try {
    return read(resource, sequence);
  } catch (error) {
    return isPermanent(error) ? error.message : error;
  }
};

describe('the sequence of an event', () => {
  it.each<[unknown, string]>([
    [0, '0'],
    [-0, '0'],
    ['-0', '0'],
    ['000', '0'],
    ['0012', '12'],
    ['-0012', '-12'],
    [12n, '12'],
    [-12n, '-12'],
    ['9'.repeat(38), '9'.repeat(38)],
    [10n ** 38n - 1n, '9'.repeat(38)],
    ['0'.repeat(99).concat('7'), '7'],
    ['1970-01-01T00:00:10Z', '10000'],
    ['1970-01-01t00:00:01.000100z', '1000.1'],
    ['1970-01-01 05:30:00.000000001+05:30', '0.000001'],
    ['1969-12-31T23:59:59.9995Z', '-0.5'],
    ['2016-12-31T23:59:60Z', String(Date.UTC(2017, 0))],
    [`9999-12-31T23:59:59.${'9'.repeat(26)}Z`, `253402300799999.${'9'.repeat(23)}`],
  ])('%s is normalized to %s', (sequence, digits) => {
    expect(read('r', sequence).sequence).toBe(digits);
  });

  it.each<[unknown, RegExp]>([
    [1.5, /whole number below 2\^53/],
    [2 ** 53, /whole number below 2\^53/],
    ['', /a whole number or a string of digits/],
    ['-', /a whole number or a string of digits/],
    ['12x', /a whole number or a string of digits/],
    [' 12', /a whole number or a string of digits/],
    [undefined, /a whole number or a string of digits/],
    ['1.5', /RFC 3339/],
    ['2026-12-01', /RFC 3339/],
    ['2026-12-01T10:00:00', /with an offset/],
    ['2026-02-29T10:00:00Z', /RFC 3339/],
    ['2026-13-01T10:00:00Z', /RFC 3339/],
    ['2026-12-01T24:00:00Z', /RFC 3339/],
    [`2026-12-01T10:00:00.${'9'.repeat(27)}Z`, /RFC 3339/],
    ['9'.repeat(39), /39 digits; at most 38/],
    [10n ** 38n, /39 digits; at most 38/],
    [-(10n ** 38n), /39 digits; at most 38/],
    [10n ** 90n, /at most 38 digits/],
    ['0'.repeat(100).concat('7'), /at most 38 digits/],
  ])('cannot be %s', (sequence, message) => {
    expect(refusal('r', sequence)).toMatch(message);
  });

  it.each<[string, unknown]>([
    ['a million zeros followed by a letter', '0'.repeat(1_000_000).concat('x')],
    ['a number of ten million bits', 1n << 10_000_000n],
  ])('that is %s is rejected in little CPU time', (_case, sequence) => {
    // Measures CPU time, because elapsed time is unreliable on a busy machine.
    const before = process.cpuUsage();

    expect(refusal('r', sequence)).toMatch(/at most 38 digits/);
    expect(process.cpuUsage(before).user).toBeLessThan(250_000);
  });
});

describe("the resource name in a rule's order option", () => {
  it.each(['r', 'r'.repeat(1024), 'é'.repeat(512), '🚢'])('can be %.10s', (resource) => {
    expect(read(resource, 1).resource).toBe(resource);
  });

  it.each<[unknown, RegExp]>([
    ['', /1 to 1024 bytes/],
    [' ', /1 to 1024 bytes/],
    [7, /1 to 1024 bytes/],
    ['r'.repeat(1025), /1 to 1024 bytes/],
    [`${'é'.repeat(512)}r`, /1 to 1024 bytes/],
    ['acct-\ud800', /well-formed Unicode/],
    ['\udc00acct', /well-formed Unicode/],
  ])('cannot be %.10j', (resource, message) => {
    expect(refusal(resource, 1)).toMatch(message);
  });
});
