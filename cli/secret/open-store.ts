import type { Source } from '../../lambda/authoring/define-sources.ts';
import { userSecretVariable } from '../../lambda/environment.ts';
import { sourceOfApiKeyName } from '../../lambda/extensions/reconcile/api-key-name.ts';
import type { Metrics } from '../aws/metrics.ts';
import type { SigningSecretStore } from '../aws/secrets-manager.ts';
import { unavailable } from '../base/expected-error.ts';
import type { Context } from '../toolkit/context.ts';
import { findSource } from '../toolkit/deployed-sources.ts';
import { openTarget, type TargetOptions } from '../toolkit/options.ts';

interface OpenStore {
  readonly store: SigningSecretStore;
  readonly metrics?: () => Promise<Metrics>;
  /** `undefined` when the definition is unavailable. @throws UserError for an unknown source. */
  findSource(name: string): Promise<Source | undefined>;
  /** Whether the name is a key of the construct's `secrets` prop, and no source's. */
  isUserSecret(name: string): Promise<boolean>;
}

/** Opens the Secrets Manager secret that holds the secrets of `name`. */
export async function openStore(name: string, options: TargetOptions, context: Context): Promise<OpenStore> {
  const deployment = await openTarget(options, context);
  return {
    store: await (sourceOfApiKeyName(name) === undefined ? deployment.secrets() : deployment.apiKeys()),
    metrics: () => deployment.metrics(),
    findSource: (source) => findSource(deployment, context, source),
    async isUserSecret(key) {
      if (deployment.sourceNames.some((source) => source === key)) return false;
      const variables = await (await deployment.inspection()).workEnvironment().catch(unavailable);
      return variables?.[userSecretVariable(key)] !== undefined;
    },
  };
}
