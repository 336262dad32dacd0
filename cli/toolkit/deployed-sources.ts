/**
 * Source definitions for operator commands. They come from the deployment. The application is loaded only for what the deployment
 * cannot supply: functions, and sources that are not deployed yet.
 */

import type { Source, Sources } from '../../lambda/authoring/define-sources.ts';
import type { SourceName } from '../../lambda/core/inbox/tenant-keys.ts';
import { oneLine, UserError } from '../../lambda/core/user-error.ts';
import type { Deployment } from '../aws/deployment.ts';
import { isExpectedError, unavailable } from '../base/expected-error.ts';
import { knownSource, requireWebhookSource } from '../base/known-source.ts';
import type { Context } from './context.ts';

type Deployed = Pick<Deployment, 'sources' | 'sourceNames'>;
type DeployedSources = Omit<Sources, 'get'> & { get(name: SourceName): Source | undefined };
type Application = Pick<Context, 'loadSources'>;

/** `undefined` if the stack has no snapshots or the operator may not read them. */
export const deployedSources = (deployment: Deployed): Promise<DeployedSources | undefined> =>
  deployment.sources().catch(unavailable);

/** `undefined` if there is no application here or it cannot be loaded. */
export const applicationSources = (context: Application): Promise<Sources | undefined> =>
  context.loadSources().catch(unavailable);

/**
 * Finds a source for a command that can work without its definition.
 *
 * @returns `undefined` for a deployed source whose definition is unavailable.
 * @throws UserError for an unknown name.
 */
export async function findSource(
  deployment: Deployed,
  context: Application,
  name: string,
): Promise<Source | undefined> {
  const deployed: Sources | undefined = await deployedSources(deployment);
  const source = deployed?.get(name) ?? (await applicationSources(context))?.get(name);
  if (source === undefined) requireWebhookSource(deployment, name);
  return source;
}

/** Returns a source that can compute event IDs. @throws UserError if that needs code which cannot be loaded. */
export async function requireIdentifyingSource(
  deployment: Deployed,
  context: Application,
  name: string,
): Promise<Source> {
  const sources: Sources | undefined = await deployedSources(deployment);
  const deployed = sources?.get(name);
  if (deployed !== undefined && deployed.id === undefined && !presetUsesCode(deployed)) return deployed;
  const loaded = await context.loadSources().catch((error: unknown) => {
    if (!isExpectedError(error)) throw error;
    requireWebhookSource(deployment, name);
    const why = deployed === undefined ? NO_DEFINITIONS : `Source "${name}" computes event IDs in your code.`;
    throw new UserError(`${why} ${oneLine(error)}`);
  });
  return knownSource(loaded, name);
}

/**
 * Whether a preset reads event IDs or types with functions. The source snapshot stored in a deployment cannot contain
 * functions.
 */
export const presetUsesCode = ({ provider }: Source): boolean =>
  [provider, ...provider.id].some((part) => Object.values(part).some((value) => typeof value === 'function'));

export const NO_DEFINITIONS =
  'Cannot read source definitions from the deployment; they need a redeploy and cloudformation:GetTemplateSummary.';
