/**
 * A run on a schedule: what the provider of a source sent, against the inbox.
 *
 * It changes nothing, and receives no message: that would hide it from operators. So of an event without a row it has to do
 * with less than the command line, which looks into the DLQ. What was sent in the last hour is left to the next run. Until then an
 * event may wait for its first attempt, or for its provider to send it again; where one waits longer, another alarm
 * rings. What is older and has no row never arrived, but for the events that go to the DLQ without one, and those that came
 * before their type had a handler.
 */
import type { ApiKeys } from '../adapters/secrets/api-keys.ts';
import type { ReconcileTelemetry } from '../adapters/telemetry/reconcile-telemetry.ts';
import type { Source, Sources } from '../authoring/define-sources.ts';
import { isOncehookError } from '../core/errors.ts';
import type { DedupWindow } from '../core/inbox/dedup-window.ts';
import type { Invocation } from '../core/ports.ts';
import { between, hours } from '../core/time.ts';
import { oneLine, UserError } from '../core/user-error.ts';
import { isKeptWithoutRule } from '../process/rule-for.ts';
import { chooseApi, lookBackOf } from './choose-api.ts';
import type { OtherPlaces } from './fate.ts';
import { periodUntil } from './period.ts';
import { openProvider, type ProviderWay } from './provider-client.ts';
import { type ReconcileDeps, type Reconciled, reconcile } from './reconcile.ts';

export interface ReconcileSourceDeps extends ProviderWay, Pick<ReconcileDeps, 'inbox'> {
  readonly sources: Sources;
  readonly apiKeys: ApiKeys;
  readonly window: DedupWindow;
  /** About how many messages the events DLQ has. */
  readonly depthOfDlq: () => Promise<number>;
  /** What comes before a source's name in its URL, and the slash between them. */
  readonly webhooksUrl: string;
  readonly telemetry: Pick<ReconcileTelemetry, 'compared'>;
}

export type ReconcileSource = (name: string, invocation: Invocation) => Promise<void>;

const ON_ITS_WAY = hours(1);

/** @throws UserError in one line when nothing can be told, so that the run counts as failed. */
export const createReconcileSource =
  (deps: ReconcileSourceDeps): ReconcileSource =>
  async (name, { signal }) => {
    const { clock, telemetry } = deps;
    const startedAt = clock.now();
    try {
      const { sent, counts, unapplied } = await compare(deps, name, signal);
      const missing = unapplied.filter(({ fate }) => fate.is === 'missing').map(({ eventId }) => eventId);
      telemetry.compared({ source: name, sent, counts, missing, duration: between(startedAt, clock.now()) });
    } catch (error) {
      if (!(error instanceof UserError || isOncehookError(error))) throw error;
      throw new UserError(`${name} was not reconciled: ${oneLine(error)}`);
    }
  };

async function compare(deps: ReconcileSourceDeps, name: string, interruption: AbortSignal): Promise<Reconciled> {
  const { clock, inbox, window } = deps;
  const source = deps.sources.get(name);
  if (source?.reconcileEvery === undefined) throw new UserError('it has no reconcileEvery');
  const last = lookBackOf(source.reconcileEvery);
  const { api, url, findEndpoint } = chooseApi(source, last);
  const client = await openProvider(deps, { api, url, key: await deps.apiKeys.keyOf(name) });
  const endpoint = await findEndpoint(client, `${deps.webhooksUrl}/${name}`, ({ id }) => id);

  const places = { window, queued: 0, reasonInDlq: guessReason(source, deps.depthOfDlq) };
  const reconciled = await reconcile(
    { source, api, endpoint, client, inbox, places, clock, interruption, onProgress: () => {} },
    periodUntil(clock.now(), last, ON_ITS_WAY),
  );
  if (reconciled === undefined) throw new UserError('it sent more than can be compared in the time of a function');
  return reconciled;
}

/** An event that is kept for a handler to come has no row. The DLQ may have it, unless it is empty. */
function guessReason(source: Source, depthOfDlq: () => Promise<number>): OtherPlaces['reasonInDlq'] {
  let depth: Promise<number> | undefined;
  return async (event) => {
    if (!isKeptWithoutRule(source, event)) return undefined;
    depth ??= depthOfDlq();
    return (await depth) > 0 ? 'no-handler' : undefined;
  };
}
