import { describe, expect, it } from 'vitest';
import type { Deployment } from '../../../../cli/aws/deployment.ts';
import { aSecretStore } from '../../../support/cli/a-secret-store.ts';
import { anOperator } from '../../../support/cli/an-operator.ts';
import { BOTH, STATE, secret } from './run-secret.ts';

describe('the signing secret of a delivery target', () => {
  const SECRET = `whsec_${Buffer.alloc(24, 0x42).toString('base64')}`;

  it('is stored under deliver:<target>, which no source can be named', async () => {
    const { code, value, printed } = await secret(['set', 'deliver:billing'], aSecretStore(BOTH), { stdin: SECRET });

    expect(code).toBe(0);
    expect(value).toEqual({ ...JSON.parse(BOTH), 'deliver:billing': [SECRET] });
    expect(printed.join('\n')).not.toContain(SECRET);
  });

  it('keeps the previous secret when one is added', async () => {
    const before = `whsec_${Buffer.alloc(24, 0x41).toString('base64')}`;
    const store = aSecretStore(JSON.stringify({ 'deliver:billing': [before] }));

    const { value } = await secret(['add', 'deliver:billing'], store, { stdin: SECRET });

    expect(value).toEqual({ 'deliver:billing': [SECRET, before] });
  });

  it.each([
    ['base64 after whsec_', 'whsec_not base64'],
    ['at least 24 bytes long', `whsec_${Buffer.alloc(23).toString('base64')}`],
  ])('must be %s', async (_what, stdin) => {
    const { code, value } = await secret(['set', 'deliver:billing'], aSecretStore(BOTH), { stdin });

    expect(code).toBe(1);
    expect(value).toEqual(JSON.parse(BOTH));
  });

  it.each([
    ['deliver:', 1],
    ['deliver:Billing', 1],
    ['deliver:a:b', 1],
    [`deliver:${'a'.repeat(40)}`, 0],
    [`deliver:${'a'.repeat(41)}`, 1],
  ])('is accepted only for a valid target name: %s', async (name, expected) => {
    expect((await secret(['set', name], aSecretStore(BOTH), { stdin: SECRET })).code).toBe(expected);
  });

  it("prints a note that the target's messages will wait when it is dropped", async () => {
    const store = aSecretStore(JSON.stringify({ 'deliver:billing': [SECRET] }));

    const { noted } = await secret(['drop', 'deliver:billing', '--index', '1'], store);

    expect(noted).toEqual(['note: Until you set a secret, every message for deliver:billing waits.']);
  });
});

describe('the API key for reconciliation', () => {
  const KEY = 'rk_live_a_key_that_nobody_may_see';

  async function setKey(source: string) {
    const [signing, apiKeys] = [aSecretStore(BOTH), aSecretStore()];
    const operator = anOperator({
      stdin: KEY,
      readLocalState: () => STATE,
      openDeployment: async () =>
        ({
          sourceNames: ['stripe'],
          sources: async () => undefined,
          secrets: async () => signing,
          apiKeys: async () => apiKeys,
          inspection: async () => ({ workEnvironment: async () => ({}) }),
        }) as unknown as Deployment,
    });
    const code = await operator.run('secret', 'set', `reconcile:${source}`);
    return { code, signing, apiKeys, said: [...operator.printed, ...operator.noted].join('\n') };
  }

  it('is stored separately from the signing secrets', async () => {
    const { code, signing, apiKeys, said } = await setKey('stripe');

    expect([code, signing.writes]).toEqual([0, 0]);
    expect(apiKeys.value).toBe(JSON.stringify({ 'reconcile:stripe': [KEY] }));
    expect(said).not.toContain(KEY);
  });

  it('is rejected for an unknown source', async () => {
    const { code, apiKeys, said } = await setKey('shop');

    expect([code, apiKeys.writes]).toEqual([1, 0]);
    expect(said).toContain('Unknown source');
  });
});
