import { describe, expect, it } from 'vitest';
import { OncehookError } from '../../../lambda/core/errors.ts';
import { hours, plus } from '../../../lambda/core/time.ts';
import { createMemoryStage } from '../../support/dynamodb-stage.ts';
import { anEvent } from '../../support/events.ts';
import { T0 } from '../../support/manual-clock.ts';
import { createProtocol, credit } from '../../support/protocol.ts';

const make = async () => createProtocol(await createMemoryStage());
const down = new OncehookError('QUEUE_UNAVAILABLE', 'send: TimeoutError', { retryable: true });

describe('an event that may be older than the deduplication window', () => {
  const old = anEvent({ receivedAt: plus(T0, -hours(24 * 14)) });

  it('is dead-lettered for an operator, and no inbox row is written', async () => {
    const protocol = await make();

    expect(await protocol.process(old, credit())).toEqual({ kind: 'expired' });
    expect(protocol.parked).toMatchObject([{ reason: 'expired', error: undefined }]);
    expect(await protocol.stage.items('inbox')).toEqual([]);
  });

  it('ends as store-down if it cannot be dead-lettered', async () => {
    const protocol = await make();

    const outcome = await protocol.process(old, credit(), { park: () => Promise.reject(down) });

    expect(outcome).toEqual({ kind: 'store-down', reason: 'QUEUE_UNAVAILABLE' });
  });

  it("is dropped under olderThanWindow: 'drop'", async () => {
    const protocol = await make();

    expect(await protocol.process(old, credit(), { olderThanWindow: 'drop' })).toEqual({ kind: 'expired' });
    expect(protocol.parked).toEqual([]);
  });

  it("is applied once under olderThanWindow: 'process'", async () => {
    const protocol = await make();

    const first = await protocol.process(old, credit(), { olderThanWindow: 'process' });
    const second = await protocol.process(old, credit(), { olderThanWindow: 'process' });

    expect([first.kind, second.kind]).toEqual(['processed', 'duplicate']);
  });

  it('gets a claim row that expires a full window from now, so its steps are not lost', async () => {
    const protocol = await make();
    let expiresAt: unknown;

    await protocol.process(
      old,
      async () => {
        expiresAt = (await protocol.stage.items('inbox'))[0]?.['expiresAt'];
      },
      { olderThanWindow: 'process' },
    );

    expect(expiresAt).toBe((T0 + hours(24 * 14)) / 1000);
  });
});
