import { describe, expect, it } from 'vitest';
import { createMemoryStage } from '../../support/dynamodb-stage.ts';
import { anEvent } from '../../support/events.ts';
import { createProtocol } from '../../support/protocol.ts';

/** Processes `first`, and returns the outcome and the warnings of `second`, which has the same ID. */
async function duplicateOf(first: Parameters<typeof anEvent>[0], second: Parameters<typeof anEvent>[0]) {
  const { process, warnings } = createProtocol(await createMemoryStage());
  await process(anEvent(first), async () => {});
  return { outcome: await process(anEvent(second), async () => {}), warnings };
}

const batch = (text: string) => Buffer.from(text);

describe('a duplicate', () => {
  it.each([
    ['another body', batch('{"uid":1,"canceled":true}')],
    ['the same body', batch('{"uid":1}')],
  ])('of another type is reported with both types, if it has %s', async (_title, rawBody) => {
    const { outcome, warnings } = await duplicateOf(
      { types: ['BOOKING_CREATED'], rawBody: batch('{"uid":1}') },
      { types: ['BOOKING_CANCELLED'], rawBody },
    );

    expect(outcome).toMatchObject({ kind: 'duplicate', firstType: 'BOOKING_CREATED' });
    expect(warnings).toMatchObject([
      {
        message: expect.stringContaining('a duplicate has a different type'),
        fields: { firstType: 'BOOKING_CREATED', eventType: 'BOOKING_CANCELLED' },
      },
    ]);
  });

  it('is no mismatch if the row has one of its less specific types', async () => {
    expect(await duplicateOf({ types: ['issues'] }, { types: ['issues.opened', 'issues'] })).toEqual({
      outcome: { kind: 'duplicate', bodyMismatch: false },
      warnings: [],
    });
  });

  it('is no mismatch if it is an identical entry of another batch', async () => {
    const { outcome, warnings } = await duplicateOf(
      { itemIndex: 0, body: { n: 1 }, rawBody: batch('[{"n":1}]') },
      { itemIndex: 1, body: { n: 1 }, rawBody: batch('[{"n":0},{"n":1}]') },
    );

    expect([outcome, warnings]).toEqual([{ kind: 'duplicate', bodyMismatch: false, isRegrouped: true }, []]);
  });

  it('is a mismatch if it is a different entry of another batch', async () => {
    const { outcome } = await duplicateOf(
      { itemIndex: 0, body: { n: 1 }, rawBody: batch('[{"n":1}]') },
      { itemIndex: 0, body: { n: 2 }, rawBody: batch('[{"n":2}]') },
    );

    expect(outcome).toEqual({ kind: 'duplicate', bodyMismatch: true });
  });

  it("is no mismatch if its ID is its content's hash, although an earlier release stored no hash of the entry", async () => {
    const eventId = `body_${'a'.repeat(64)}`;

    const { outcome } = await duplicateOf({ eventId }, { eventId, itemIndex: 1, rawBody: batch('[0,1]') });

    expect(outcome).toMatchObject({ bodyMismatch: false });
  });
});
