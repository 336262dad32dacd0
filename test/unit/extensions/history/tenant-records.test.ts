import { describe, expect, it } from 'vitest';
import { encodeEnvelope } from '../../../../lambda/core/queue/envelope-codec.ts';
import { encodeRetryMessage } from '../../../../lambda/core/queue/retry-message.ts';
import { encodeFixture, readFixture } from '../../../../lambda/extensions/history/fixture.ts';
import type { Handler } from '../../../../lambda/oncehook.ts';
import { envelopeOf, type Order, tenantSources } from '../../../support/flows/a-tenant-worker.ts';
import { createTestSystem, HISTORY_QUEUE, noise } from '../../../support/history/test-system.ts';
import { EVENTS } from '../../../support/receiver.ts';

const paid: Handler<Order> = async (_, work) => work.emit('noted', {});

async function aTenantHistory(history = true) {
  const sources = tenantSources({ on: { paid }, history, tags: ({ source, tenant }) => [`${source} ${tenant}`] });
  const h = await createTestSystem({ sources, effects: true });
  async function work(source: string, body?: Partial<Order>): Promise<void> {
    h.queues.put(EVENTS, encodeEnvelope(envelopeOf(source, '1001', h.clock.now(), body)));
    await h.workAll();
  }
  return { ...h, work };
}

describe("the history of a tenant's event", () => {
  it.each([false, true])('has its own record, tags, payload and effects (after an outage: %s)', async (isDown) => {
    const h = await aTenantHistory();

    h.setOutage(isDown);
    for (const source of ['shop/acme', 'shop/bolt']) await h.work(source);
    h.setOutage(false);
    await h.workAll(HISTORY_QUEUE);

    const items = (await h.items()).toSorted((a, b) => String(a['id']?.S).localeCompare(String(b['id']?.S)));
    expect(items).toMatchObject(
      ['acme', 'bolt'].map((tenant) => ({
        id: { S: `shop/${tenant}#1001` },
        tag0: { S: `shop ${tenant}` },
        envelope: { S: expect.stringContaining(`"source":"shop","tenantId":"${tenant}"`) },
        effects: { S: expect.stringContaining('noted') },
      })),
    );
  });

  it("keeps a large body under the tenant's prefix, so that erasing it leaves an equal one", async () => {
    const h = await aTenantHistory();

    for (const source of ['shop/.', 'shop/..']) await h.work(source, { order: noise(40_000) });

    expect([...h.stored.keys()].map((key) => key.split('/').slice(-3, -1))).toEqual([
      ['shop', 'tenant-.'],
      ['shop', 'tenant-..'],
    ]);
  });

  it('gives an extra attempt to the event, unless its source has lost its tenants', async () => {
    const runs: unknown[] = [];
    const failing: Handler<Order> = async ({ tenant }) => Promise.reject(new Error(`down ${runs.push(tenant)}`));
    const h = await createTestSystem({ sources: tenantSources({ on: { paid: failing } }) });
    const retry = encodeRetryMessage('shop/acme#1001');
    const work = async (message: string): Promise<void> => {
      h.queues.put(EVENTS, message);
      await h.workAll();
    };

    await work(encodeEnvelope(envelopeOf('shop/acme', '1001', h.clock.now())));
    await work(retry);
    h.deployFailing('paid');
    await work(retry);

    expect([runs, h.outcomes.length]).toEqual([['acme', 'acme'], 2]);
  });

  it.each(['shop/acme', 'shop', 'plain/acme'])('is not recorded for %s with history: false', async (source) => {
    const h = await aTenantHistory(false);

    await h.work(source);

    expect(await h.items()).toEqual([]);
  });
});

describe('an exported event', () => {
  const event = {
    eventId: '1001',
    type: 'paid',
    receivedAt: '2026-01-01T00:00:00Z',
    headers: {},
    itemIndex: undefined,
  };
  const exported = (source: string): string => encodeFixture({ ...event, source, body: Buffer.from('{}') });

  it('has its source and its tenant separately, and keeps both when it is read', () => {
    expect(JSON.parse(exported('shop/acme'))).toMatchObject({ source: 'shop', tenant: 'acme' });
    expect(readFixture(exported('shop/acme'))?.source).toBe('shop/acme');
    expect(exported('plain')).not.toContain('tenant');
  });

  it('is rejected if its tenant is not a valid ID', () => {
    expect(() => readFixture(exported('shop/acme').replace('acme', 'ac#me'))).toThrow('an invalid tenant');
  });
});
