import type { Deployment } from '../../../../cli/aws/deployment.ts';
import { decodeLocalState } from '../../../../cli/base/local-state.ts';
import { aSecretStore } from '../../../support/cli/a-secret-store.ts';
import { anOperator } from '../../../support/cli/an-operator.ts';

export const GITHUB_OLD = 'old-secret-of-github,-long-enough';
export const GITHUB_NEW = 'new-secret-of-github,-long-enough';
export const BOTH = JSON.stringify({ github: [GITHUB_NEW, GITHUB_OLD], other: 'odd' });

export const STATE = decodeLocalState(
  JSON.stringify({
    v: 1,
    sourceSnapshots: [],
    apiUrl: 'http://127.0.0.1:3000',
    webhooksUrl: 'http://127.0.0.1:3000/webhooks',
    region: 'us-east-1',
    credentials: { accessKeyId: 'a', secretAccessKey: 's' },
    endpoints: {},
    secrets: {},
  }),
);

/** A stub deployment with only what the secret commands use. */
export const deploymentWith =
  (store: ReturnType<typeof aSecretStore>, metrics: Readonly<Record<string, readonly number[]>> | Error = {}) =>
  async () =>
    ({
      sourceNames: ['stripe', 'github', 'bazaar'],
      sources: async () => undefined,
      secrets: async () => store,
      apiKeys: async () => store,
      inspection: async () => ({ workEnvironment: async () => ({ ONCEHOOK_SECRET_app: 'arn' }) }),
      metrics: async () => ({
        read: async (queries: readonly { name: string }[]) =>
          metrics instanceof Error ? Promise.reject(metrics) : queries.map(({ name }) => metrics[name] ?? []),
      }),
    }) as unknown as Deployment;

/** Runs `oncehook secret …` against the given store. */
export async function secret(
  args: readonly string[],
  store = aSecretStore(),
  input: { stdin?: string; typed?: string } = {},
) {
  const operator = anOperator({ ...input, readLocalState: () => STATE, openDeployment: deploymentWith(store) });
  const code = await operator.run('secret', ...args);
  const value: unknown = store.value === undefined ? undefined : JSON.parse(store.value);
  return { code, value, store, printed: operator.printed, noted: operator.noted.slice(1), asked: operator.asked };
}
