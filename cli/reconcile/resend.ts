/**
 * Has events that never arrived sent again by their provider. They come signed, through the front door, so nothing new is
 * trusted, and one that arrived meanwhile is a duplicate.
 *
 * Each is asked for once. Before that the inbox is looked at again, and the event's name is written down; so after a run
 * that was broken off, or died, the next one goes on with the others. What has not come after an hour is asked for anew, by
 * whoever runs it then.
 */
import type { Source } from '../../lambda/authoring/define-sources.ts';
import { inboxKey } from '../../lambda/core/inbox/inbox-key.ts';
import { type ListedRow, MAX_KEYS_AT_ONCE } from '../../lambda/core/inbox/inbox-record.ts';
import type { Endpoint, ProviderApi } from '../../lambda/providers/engine/provider-api.ts';
import type { ProviderClient } from '../../lambda/reconcile/provider-client.ts';
import type { Unapplied } from '../../lambda/reconcile/reconcile.ts';
import type { Deployment } from '../aws/deployment.ts';
import { confirm } from '../confirm.ts';
import type { Context, ResendLog } from '../context.ts';
import { printable, shellWord } from '../printable.ts';

export interface ResendDeps {
  readonly source: Pick<Source, 'name'>;
  readonly api: Pick<ProviderApi, 'title' | 'resend'>;
  readonly endpoint: Endpoint;
  readonly client: Pick<ProviderClient, 'resend'>;
  readonly deployment: Pick<Deployment, 'webhooksUrl' | 'inbox'>;
}

/** Whether its next delivery would apply the event. */
export const isOwed = ({ fate }: Unapplied): boolean => fate.is === 'missing' || fate.is === 'cleared';

/**
 * @param isSure They said so already, with `--yes`.
 * @throws UserError when somebody says no, or the provider does; what was sent before stays sent.
 */
export async function resend(
  deps: ResendDeps,
  owed: readonly Unapplied[],
  isSure: boolean,
  context: Pick<Context, 'terminal' | 'untilInterrupted' | 'openResendLog'>,
): Promise<void> {
  const { terminal } = context;
  const { title } = deps.api;
  const events = owed.length === 1 ? 'this event' : `these ${owed.length} events`;
  await confirm(terminal, `have ${title} send ${events} again?`, isSure);
  const log = context.openResendLog();
  let sent = 0;
  let done = 0;
  await context.untilInterrupted(async (interruption) => {
    for await (const [event, ending] of resendEach(deps, owed, log)) {
      done += 1;
      if (ending === 'sent') sent += 1;
      else terminal.note(printable(`${shellWord(event.eventId)}: ${ending}`));
      if (done % PROGRESS_EVERY === 0) terminal.note(`${done} of ${owed.length}`);
      if (interruption.aborted) return;
    }
  });
  const rest = done < owed.length ? `, interrupted before the other ${owed.length - done}: run it again to go on` : '';
  terminal.note(`${sent} sent again by ${title}${rest}. What came is applied when you reconcile again, in a minute`);
}

const PROGRESS_EVERY = 100;

/** An event at a time, with `sent` or why it was not. */
async function* resendEach(
  deps: ResendDeps,
  events: readonly Unapplied[],
  log: ResendLog,
): AsyncIterable<readonly [event: Unapplied, ending: string]> {
  const inbox = await deps.deployment.inbox();
  for (let n = 0; n < events.length; n += MAX_KEYS_AT_ONCE) {
    const batch = events.slice(n, n + MAX_KEYS_AT_ONCE);
    const rows = await inbox.readMany(batch.map(({ eventId }) => inboxKey(deps.source.name, eventId)));
    for (const event of batch) {
      const key = inboxKey(deps.source.name, event.eventId);
      yield [event, hasCome(rows.get(key)) ? 'it has arrived meanwhile' : await resendOnce(deps, event, key, log)];
    }
  }
}

const hasCome = (listed: ListedRow | undefined): boolean =>
  listed !== undefined && !(listed.kind === 'row' && listed.record.row.status === 'cleared');

async function resendOnce(
  { api, endpoint, client, deployment }: ResendDeps,
  event: Unapplied,
  key: string,
  log: ResendLog,
): Promise<string> {
  const name = `${deployment.webhooksUrl} ${key}`;
  if (log.has(name)) return 'it was asked for within the last hour, so not again';
  log.add(name);
  const ending = await client.resend(api.resend(endpoint, event)).catch((refused: unknown) => {
    // Nothing was done by it, so the next run may ask.
    log.delete(name);
    throw refused;
  });
  switch (ending.kind) {
    case 'accepted':
      return 'sent';
    case 'gone':
      return `${api.title} does not have it any more`;
    case 'unclear':
      return `it may have been sent again, or not: ${ending.reason}`;
  }
}
