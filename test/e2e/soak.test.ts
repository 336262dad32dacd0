import { describe, expect, it } from 'vitest';
import { endure } from '../chaos/endure.ts';

describe('killing functions, pollers and DynamoDB at random moments', () => {
  it('loses nothing and applies nothing twice', async ({ signal }) => {
    const reckoning = await endure({
      rounds: 1,
      seed: '1',
      reckonEachRound: false,
      signal,
    });

    expect(reckoning?.problems).toEqual([]);
    expect(reckoning?.audit).toMatchObject({ lostEvents: 0, doubleCredits: 0, lostMessages: 0, doubleConsumed: 0 });
  });
});
