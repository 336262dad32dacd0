import { describe, expect, it } from 'vitest';
import { createTelemetry } from '../../../../lambda/adapters/telemetry/telemetry.ts';
import { collectWrittenLines } from '../../../support/written-lines.ts';
import { makeTenantReceiver } from './a-tenant-receiver.ts';

describe("the log line of a request to a tenant's URL", () => {
  const written = collectWrittenLines();

  async function lineFor(path: string, secret: string) {
    const { receiver, shops } = await makeTenantReceiver({}, { telemetry: createTelemetry('Oncehook/test') });
    shops.set('rotating', { id: 't3', secrets: ['the-next-secret', 'the-previous-secret'] });
    shops.set('broken', { id: 'the-secret-by-mistake!', secrets: ['t4'] });
    shops.set('blank', { id: 't5', secrets: [] });
    await receiver.sendSigned(path, { body: '{"id":"e1","type":"note"}', secret });
    const { _aws, timestamp: _at, level: _level, message: _message, ...fields } = JSON.parse(written.join(''));
    return fields;
  }

  const rejected = { outcome: 'unauthenticated', source: 'shop', Rejected: 1 };

  it('names the tenant of a wrong signature, which counts as WrongTenantSignature instead of WrongSignature', async () => {
    const fields = { reason: 'signature_mismatch', tenant: 't1', tenantName: 'ACME', WrongTenantSignature: 1 };

    expect(await lineFor('shop/ACME', 'wrong')).toEqual({ ...rejected, ...fields });
  });

  it('counts a known tenant without a secret as WrongTenantSignature', async () => {
    expect(await lineFor('shop/blank', 'any')).toMatchObject({ reason: 'no_usable_secret', WrongTenantSignature: 1 });
  });

  it('has an unknown name in a field of its own, so that it cannot pass for a tenant', async () => {
    expect(await lineFor('shop/t1', 'wrong')).toEqual({ ...rejected, reason: 'unknown_tenant', tenantName: 't1' });
  });

  it('omits an invalid name', async () => {
    expect(await lineFor('shop/<b>', 'wrong')).toEqual({ ...rejected, reason: 'invalid_tenant_name' });
  });

  it('omits an invalid ID, which may be a secret', async () => {
    expect(await lineFor('shop/broken', 't4')).toMatchObject({ outcome: 'key-unavailable', tenantName: 'broken' });
    expect(written.join('')).not.toContain('the-secret');
  });

  it('shows that a previous secret matched, which does not count as PreviousSecret', async () => {
    const fields = await lineFor('shop/rotating', 'the-previous-secret');

    expect(fields).toMatchObject({ source: 'shop', tenant: 't3', secretIndex: 1, Received: 1 });
    expect(fields).not.toHaveProperty('PreviousSecret');
  });
});
