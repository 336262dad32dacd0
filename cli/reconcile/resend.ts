/**
 * Asks the provider to redeliver events. Redeliveries are signed and sent to the webhook URL as usual, so an event that
 * has arrived in the meantime is deduplicated. Each request is logged before it is sent, so a rerun within an hour
 * skips that event.
 */
import type { Source } from '../../lambda/authoring/define-sources.ts';
import { inboxKey } from '../../lambda/core/inbox/inbox-key.ts';
import { type ListedRow, MAX_KEYS_AT_ONCE } from '../../lambda/core/inbox/inbox-record.ts';
import type { ProviderApi } from '../../lambda/providers/engine/provider-api.ts';
import type { ProviderClient } from '../../lambda/reconcile/provider-client.ts';
import type { Unapplied } from '../../lambda/reconcile/reconcile.ts';
import type { Deployment } from '../aws/deployment.ts';
import type { ResendLog } from '../base/ports.ts';
import { plural, printable, shellWord } from '../base/printable.ts';
import { confirm } from '../toolkit/confirm.ts';
import type { Context } from '../toolkit/context.ts';

export interface ResendDeps {
  readonly source: Pick<Source, 'name'>;
  readonly api: Pick<ProviderApi, 'title' | 'resend'>;
  readonly client: Pick<ProviderClient, 'resend'>;
  readonly deployment: Pick<Deployment, 'webhooksUrl' | 'inbox'>;
}

/** The events to resend, oldest first. */
export const selectForResend = (unapplied: readonly Unapplied[], includeUnconfirmed: boolean): readonly Unapplied[] =>
  unapplied
    .filter(
      ({ outcome: { is } }) => is === 'missing' || is === 'cleared' || (includeUnconfirmed && is === 'unconfirmed'),
    )
    // Providers list the newest event first. Reversing that list orders events that have the same timestamp.
    .toReversed()
    .toSorted((a, b) => a.sentAt - b.sentAt);

/**
 * Confirms, then resends each event. An event that the provider rejects is reported and skipped.
 *
 * @throws UserError when the operator declines, or the API key may not resend.
 */
export async function resend(
  deps: ResendDeps,
  events: readonly Unapplied[],
  isConfirmed: boolean,
  context: Pick<Context, 'terminal' | 'untilInterrupted' | 'openResendLog'>,
): Promise<void> {
  const { terminal } = context;
  const { title } = deps.api;
  const unconfirmed = events.filter(({ outcome }) => outcome.is === 'unconfirmed').length;
  if (unconfirmed > 0)
    terminal.note(`warning: ${plural(unconfirmed, 'unconfirmed event')} may be applied a second time.`);
  await confirm(terminal, `Ask ${title} to resend ${plural(events.length, 'event')}?`, isConfirmed);
  const log = context.openResendLog();
  let sent = 0;
  let done = 0;
  await context.untilInterrupted(async (interruption) => {
    for await (const [event, result] of resendEach(deps, events, log)) {
      done += 1;
      if (result === 'sent') sent += 1;
      else terminal.note(printable(`${shellWord(event.eventId)}: ${result}`));
      if (done % PROGRESS_EVERY === 0) terminal.note(`${done} of ${events.length}`);
      if (interruption.aborted) return;
    }
  });
  const next =
    done < events.length ? 'Interrupted; run the command again to continue.' : 'Reconcile again in a minute.';
  terminal.note(`${title} resent ${sent} of ${plural(events.length, 'event')}. ${next}`);
}

const PROGRESS_EVERY = 100;

/** Resends the events one at a time. Yields each event with `sent`, or with the reason that it was not resent. */
async function* resendEach(
  deps: ResendDeps,
  events: readonly Unapplied[],
  log: ResendLog,
): AsyncIterable<readonly [event: Unapplied, result: string]> {
  const inbox = await deps.deployment.inbox();
  for (let n = 0; n < events.length; n += MAX_KEYS_AT_ONCE) {
    const batch = events.slice(n, n + MAX_KEYS_AT_ONCE);
    const rows = await inbox.readMany(batch.map(({ eventId }) => inboxKey(deps.source.name, eventId)));
    for (const event of batch) {
      const key = inboxKey(deps.source.name, event.eventId);
      yield [event, hasArrived(rows.get(key)) ? 'skipped, it has arrived' : await resendOnce(deps, event, key, log)];
    }
  }
}

const hasArrived = (listed: ListedRow | undefined): boolean =>
  listed !== undefined && !(listed.kind === 'row' && listed.record.row.status === 'cleared');

async function resendOnce(
  { api, client, deployment }: ResendDeps,
  event: Unapplied,
  key: string,
  log: ResendLog,
): Promise<string> {
  const name = `${deployment.webhooksUrl} ${key}`;
  if (log.has(name)) return 'skipped, already requested within the last hour';
  log.add(name);
  const result = await client.resend(api.resend(event.endpoint, event)).catch((refused: unknown) => {
    // The request had no effect, so the next run may repeat it.
    log.delete(name);
    throw refused;
  });
  switch (result.kind) {
    case 'accepted':
      return 'sent';
    case 'gone':
      return `${api.title} no longer has this event`;
    case 'rejected':
      log.delete(name);
      return `${api.title} rejected the resend (HTTP ${result.status})`;
    case 'unclear':
      return `result unknown: ${result.reason}`;
  }
}
