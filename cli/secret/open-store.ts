import type { Source } from '../../lambda/authoring/define-sources.ts';
import { isName } from '../../lambda/core/outbox/target.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import { sourceOfApiKeyName } from '../../lambda/extensions/reconcile/api-key-name.ts';
import { type Account, chooseDeploymentTarget, describeRemote, describeTarget } from '../aws/deployment-target.ts';
import type { Metrics } from '../aws/metrics.ts';
import type { SigningSecretStore } from '../aws/secrets-manager.ts';
import { knownSource } from '../base/known-source.ts';
import type { Context } from '../toolkit/context.ts';
import { applicationSources, findSource } from '../toolkit/deployed-sources.ts';
import { openTarget, type TargetOptions } from '../toolkit/options.ts';

export interface StoreOptions extends TargetOptions {
  readonly secretId?: string;
  readonly local?: true;
}

interface OpenStore {
  readonly store: SigningSecretStore;
  readonly metrics?: () => Promise<Metrics>;
  /** `undefined` when the definition is unavailable. @throws UserError for an unknown source. */
  findSource(name: string): Promise<Source | undefined>;
}

/** Opens the Secrets Manager secret that holds the secrets of `name`. */
export async function openStore(name: string, options: StoreOptions, context: Context): Promise<OpenStore> {
  if (options.secretId !== undefined) return openById(options.secretId, options, context);
  const deployment = await openTarget(options, context);
  return {
    store: await (sourceOfApiKeyName(name) === undefined ? deployment.secrets() : deployment.apiKeys()),
    metrics: () => deployment.metrics(),
    findSource: (source) => findSource(deployment, context, source),
  };
}

async function openById(secretId: string, options: StoreOptions, context: Context): Promise<OpenStore> {
  const { local, region = /^arn:[^:]+:secretsmanager:([^:]+):/.exec(secretId)?.[1] } = options;
  const account: Account =
    local === true
      ? chooseDeploymentTarget(undefined, undefined, context.readLocalState())
      : { kind: 'region', region, session: await context.openSession?.({ ...options, region }) };
  context.terminal.note(
    account.kind === 'region' ? `Using secret ${secretId}${describeRemote(account)}` : describeTarget(account),
  );
  return {
    store: await context.openSecrets(account, secretId),
    async findSource(name) {
      if (!isName(name))
        throw new UserError('Invalid source name. Use 1 to 40 lower-case letters, digits and hyphens.');
      const sources = await applicationSources(context);
      return sources === undefined ? undefined : knownSource(sources, name);
    },
  };
}
