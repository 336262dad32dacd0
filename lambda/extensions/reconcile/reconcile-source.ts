/**
 * The scheduled reconciliation of one source.
 *
 * It leaves the last hour to the next run,
 * since those events may be waiting in the queue or for a provider retry; a longer wait fires another alarm.
 */

import type { Source, Sources } from '../../authoring/define-sources.ts';
import { isOncehookError } from '../../core/errors.ts';
import type { DedupWindow } from '../../core/inbox/dedup-window.ts';
import { once } from '../../core/once.ts';
import type { Invocation } from '../../core/ports.ts';
import { between, hours } from '../../core/time.ts';
import { oneLine, UserError } from '../../core/user-error.ts';
import { withRemovedKeys } from '../../identity/removed-key.ts';
import { isKeptWithoutRule } from '../../identity/rule-for.ts';
import type { ApiKeys } from './adapters/api-keys.ts';
import type { ReconcileTelemetry } from './adapters/reconcile-telemetry.ts';
import { chooseApi, lookBackOf } from './choose-api.ts';
import type { OtherPlaces } from './event-status.ts';
import { periodUntil } from './period.ts';
import { openProvider, type ProviderTransport } from './provider-client.ts';
import { type ReconcileDeps, type Reconciled, reconcile } from './reconcile.ts';

export interface ReconcileSourceDeps extends ProviderTransport, Pick<ReconcileDeps, 'inbox' | 'history'> {
  readonly sources: Sources;
  readonly apiKeys: ApiKeys;
  readonly window: DedupWindow;
  readonly readRuleKeys: () => Promise<readonly string[]>;
  /** Returns a test for whether the event with a key may be parked. */
  readonly listParked: () => Promise<(key: string) => boolean>;
  /** The base of the webhook URLs, without a trailing slash. */
  readonly webhooksUrl: string;
  readonly telemetry: Pick<ReconcileTelemetry, 'compared'>;
}

export type ReconcileSource = (name: string, invocation: Invocation) => Promise<void>;

const IN_FLIGHT = hours(1);

/** @throws UserError when the run cannot complete, so that the invocation fails. */
export const createReconcileSource =
  (deps: ReconcileSourceDeps): ReconcileSource =>
  async (name, { signal }) => {
    const { clock, telemetry } = deps;
    const startedAt = clock.now();
    try {
      const { sent, counts, unapplied, gaps } = await compare(deps, name, signal);
      const missing = unapplied.filter(({ outcome }) => outcome.is === 'missing').map(({ eventId }) => eventId);
      telemetry.compared({ source: name, sent, counts, missing, gaps, duration: between(startedAt, clock.now()) });
    } catch (error) {
      if (!(error instanceof UserError || isOncehookError(error))) throw error;
      throw new UserError(`${name} was not reconciled: ${oneLine(error)}`);
    }
  };

async function compare(deps: ReconcileSourceDeps, name: string, interruption: AbortSignal): Promise<Reconciled> {
  const { clock, inbox, history, window } = deps;
  const defined = deps.sources.get(name);
  if (defined?.reconcileEvery === undefined) throw new UserError('The source has no reconcileEvery option.');
  const last = lookBackOf(defined.reconcileEvery);
  const source = withRemovedKeys(defined, await deps.readRuleKeys());
  const { api, url, findEndpoints } = chooseApi(source, last);
  const client = await openProvider(deps, { api, url, key: await deps.apiKeys.keyOf(name) });
  const endpoints = await findEndpoints(client, `${deps.webhooksUrl}/${name}`, ({ id }) => id);

  const places = { window, queued: 0, reasonInDlq: guessReason(source, deps.listParked) };
  const reconciled = await reconcile(
    { source, api, endpoints, client, inbox, history, places, clock, interruption, onProgress: () => {} },
    periodUntil(clock.now(), last, IN_FLIGHT, api.retention),
  );
  if (reconciled === undefined) throw new UserError('The function timed out. Run oncehook reconcile instead.');
  return reconciled;
}

/** An event that was parked for lack of a handler has no inbox row. The function may list the bucket, but not read it. */
function guessReason(source: Source, listParked: ReconcileSourceDeps['listParked']): OtherPlaces['reasonInDlq'] {
  const list = once(listParked);
  return async (event) => (isKeptWithoutRule(source, event) && (await list())(event.key) ? 'no-handler' : undefined);
}
