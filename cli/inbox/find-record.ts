/** Finds the row that `inbox show` or `inbox clear` names, and asks before a table scan. */
import { consumerKey } from '../../lambda/core/inbox/inbox-key.ts';
import type { InboxRecord } from '../../lambda/core/inbox/inbox-record.ts';
import type { Deployment } from '../aws/deployment.ts';
import { describeScan } from '../aws/scan-cost.ts';
import { type EventName, requireNamedEvent } from '../records/event-arguments.ts';
import { openEventServices } from '../records/event-services.ts';
import { summaryOf } from '../records/event-summary.ts';
import { requireInboxRecord } from '../records/find-event.ts';
import { confirm } from '../toolkit/confirm.ts';
import type { Context } from '../toolkit/context.ts';
import type { TargetOptions } from '../toolkit/options.ts';

export interface ScanOptions extends TargetOptions {
  readonly tenant?: string;
  readonly yes?: true;
}

/** @throws UserError unless exactly one inbox row matches. */
export async function findRecord(
  deployment: Deployment,
  name: EventName,
  options: ScanOptions,
  context: Context,
): Promise<InboxRecord> {
  const find = (source: string, eventId: string): Promise<InboxRecord> =>
    requireInboxRecord(deployment, source, eventId, context.clock.now(), (why) => {
      context.terminal.note(why);
      return agreeToScan(deployment, options, context);
    });
  if (name.source !== undefined) return find(name.source, name.id);
  // `dlq list` prints a message's ID without a source.
  const message = name.id.includes('#') ? await (await deployment.inbox()).read(consumerKey(name.id)) : undefined;
  if (message !== undefined) return message;
  const event = await requireNamedEvent(await openEventServices(deployment, context.clock), name);
  const { source, eventId } = summaryOf(event);
  return event.inbox ?? find(source, eventId);
}

/** Prints the cost of a table scan and asks for confirmation. @throws UserError if the operator declines. */
export async function agreeToScan(deployment: Deployment, { yes }: ScanOptions, { terminal }: Context): Promise<void> {
  terminal.note(describeScan('inbox', await (await deployment.inbox()).size()));
  await confirm(terminal, 'Scan the table?', yes === true || deployment.isLocal);
}
