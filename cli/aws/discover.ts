import type { Sources } from '../../lambda/authoring/define-sources.ts';
import { decodeSource, snapshotsKey } from '../../lambda/authoring/source-snapshot.ts';
import { TARGETS_OUTPUT, type TargetsOutput } from '../../lambda/contract.ts';
import type { EpochMs } from '../../lambda/core/time.ts';
import { valueAt } from '../../lambda/providers/engine/read-location.ts';
import { clientConfig, type DeploymentTarget } from './deployment-target.ts';
import { type Resources, receiverOf, resourcesOfLocal, resourcesOfStack, webhookUrlsOf } from './resources.ts';

interface Discovered {
  readonly resources: Resources;
  readonly sourceNames: readonly string[];
  readonly accountId?: string | undefined;
  readonly createdAt: EpochMs | undefined;
  readonly updatedAt?: EpochMs | undefined;
  /** The targets of `publish`. The emulator reports none, because it replaces them with stand-ins. */
  readonly targets: TargetsOutput;
  readSources(): Promise<Sources | undefined>;
  /** The stack output `FunctionNames`, which the earliest releases lack. */
  readFunctionNames(): Promise<string | undefined>;
}

/** Finds a receiver's resources and sources in its stack, or in the emulator's state file. */
export async function discover(target: DeploymentTarget): Promise<Discovered> {
  if (target.kind === 'local') {
    const { state } = target;
    const sources = decodeSources(valueAt(state, ['sourceSnapshots']));
    // A source with tenants has no secret.
    const names = new Set([...Object.keys(state.secrets), ...(sources?.keys() ?? [])]);
    return {
      resources: resourcesOfLocal(state),
      sourceNames: [...names].filter((name) => !name.includes(':')),
      createdAt: undefined,
      targets: {},
      readSources: async () => sources,
      async readFunctionNames() {
        const stack = valueAt(state, ['stackName']);
        if (typeof stack !== 'string') return undefined;
        const { readStack } = await import('./stack.ts');
        const { outputs } = await readStack(clientConfig(target, 'cloudformation'), stack);
        return outputs[`${receiverOf(stack, outputs)}FunctionNames`];
      },
    };
  }
  const { readStack } = await import('./stack.ts');
  const { outputs, accountId, createdAt, updatedAt, readMetadata } = await readStack(
    clientConfig(target, 'cloudformation'),
    target.stack,
  );
  const receiver = receiverOf(target.stack, outputs, target.receiver);
  return {
    resources: resourcesOfStack(target.stack, outputs, receiver),
    sourceNames: webhookUrlsOf(outputs, receiver).map((url) => url.slice(url.lastIndexOf('/') + 1)),
    accountId,
    createdAt,
    updatedAt,
    targets: JSON.parse(outputs[`${receiver}${TARGETS_OUTPUT}`] ?? '{}'),
    readSources: async () => decodeSources(valueAt(await readMetadata(), [snapshotsKey(receiver)])),
    readFunctionNames: async () => outputs[`${receiver}FunctionNames`],
  };
}

function decodeSources(snapshots: unknown): Sources | undefined {
  if (!Array.isArray(snapshots)) return undefined;
  const sources = snapshots.flatMap((snapshot) => decodeSource(String(snapshot)) ?? []);
  return sources.length === snapshots.length ? new Map(sources.map((source) => [source.name, source])) : undefined;
}
