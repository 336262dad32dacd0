import { expect, it } from 'vitest';
import { describeParked } from '../../../../cli/console/web/describe-parked.ts';

const EMPTY = { deadLetters: 0, outbox: 0, deliveries: 0, hasRepairs: false };

it.each([
  [{ deadLetters: 3 }, '3 events'],
  [{ deadLetters: 1, hasRepairs: true }, '1 event or repair'],
  [{ deadLetters: 1200, outbox: 1, hasRepairs: true }, '1,200 events or repairs and 1 message'],
])('the Overview describes %j as %s, and says that duplicates count', (depths, counts) => {
  expect(describeParked({ ...EMPTY, ...depths }, undefined)).toBe(`${counts}, counting any duplicates`);
});

it('the Overview adds held messages, and has no notice if nothing is parked', () => {
  expect(describeParked({ ...EMPTY, outbox: 1 }, { count: 2, isCapped: true })).toMatch(/^at least 3 messages/);
  expect(describeParked(EMPTY, { count: 0, isCapped: false })).toBeUndefined();
});
