import type { Source } from '../../lambda/authoring/define-sources.ts';
import { sourceOfApiKeyName } from '../../lambda/extensions/reconcile/api-key-name.ts';
import type { Metrics } from '../aws/metrics.ts';
import type { SigningSecretStore } from '../aws/secrets-manager.ts';
import type { Context } from '../toolkit/context.ts';
import { findSource } from '../toolkit/deployed-sources.ts';
import { openTarget, type TargetOptions } from '../toolkit/options.ts';

interface OpenStore {
  readonly store: SigningSecretStore;
  readonly metrics?: () => Promise<Metrics>;
  /** `undefined` when the definition is unavailable. @throws UserError for an unknown source. */
  findSource(name: string): Promise<Source | undefined>;
}

/** Opens the Secrets Manager secret that holds the secrets of `name`. */
export async function openStore(name: string, options: TargetOptions, context: Context): Promise<OpenStore> {
  const deployment = await openTarget(options, context);
  return {
    store: await (sourceOfApiKeyName(name) === undefined ? deployment.secrets() : deployment.apiKeys()),
    metrics: () => deployment.metrics(),
    findSource: (source) => findSource(deployment, context, source),
  };
}
