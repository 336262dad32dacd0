/**
 * Clear: the safe way to replay one event. It makes the event claimable and does nothing else: no handler runs here,
 * and what applies the event again is its next delivery, through the inbox.
 *
 * The row is the authority, and it is changed only as it was shown: the condition names its claim token and its
 * status, and every claim changes the one, every ending the other. So a worker that claims the event meanwhile wins,
 * and a worker whose lapsed claim is cleared can commit nothing any more.
 *
 * A cleared row has no expiry. If DynamoDB deleted it before the event is delivered again, an old event would meet
 * the age rule and be parked as expired, against what was decided here. The next commit gives it an expiry again.
 */

import type { Source } from '../../lambda/authoring/define-sources.ts';
import { assertNever } from '../../lambda/core/assert-never.ts';
import { ALSO_SOURCE } from '../../lambda/core/inbox/change-name.ts';
import type { HistoryEntry, InboxRecord } from '../../lambda/core/inbox/inbox-record.ts';
import type { InboxRow } from '../../lambda/core/inbox/inbox-row.ts';
import type { Clock } from '../../lambda/core/ports.ts';
import { toIso } from '../../lambda/core/time.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import type { OperatorInbox } from '../aws/operator-inbox.ts';
import { requireWhoAndWhy, type WhoAndWhy } from '../confirm.ts';
import { printable } from '../printable.ts';

/** @throws UserError for a row that must be left as it is. */
export function requireClearable({ row }: InboxRecord, now: number): void {
  if (row.status === 'cleared') {
    throw new UserError('it is cleared already: the next delivery of it is applied, so nothing was changed');
  }
  if (row.status === 'claimed' && row.leaseUntil !== undefined && row.leaseUntil > now) {
    throw new UserError(
      `an attempt of it may still run, until ${toIso(row.leaseUntil)} at the latest: wait for it, then look again. Nothing was changed`,
    );
  }
}

/** What a person must know before they clear it, a sentence each. */
export function consequencesOf({ row, processedAt }: InboxRecord): readonly string[] {
  if (row.source === ALSO_SOURCE) {
    return [
      `it is the name of a change that was APPLIED as ${printable(row.appliedAs ?? '')}: the next event of that name is applied too`,
    ];
  }
  const steps = Object.keys(row.steps);
  return [
    'the next delivery of it runs the handler; clearing it runs nothing',
    ...statusConsequence(row, processedAt),
    'outbox ids stay the same, so a consumer that deduplicates by them sees nothing new',
    steps.length === 0
      ? 'finished steps are gone: each runs again, with the same idempotency key'
      : `finished steps are gone and will run again with the same idempotency keys: ${printable(steps.join(', '))}`,
  ];
}

function statusConsequence(
  { status, attempts, appliedAs }: InboxRow,
  processedAt: string | undefined,
): readonly string[] {
  switch (status) {
    case 'processed':
      return [`it was APPLIED${processedAt === undefined ? '' : ` at ${processedAt}`}: its writes are made once more`];
    case 'superseded':
      return appliedAs === undefined
        ? ['a newer event of its resource was applied, so it will be superseded again']
        : [
            `its change was applied as ${printable(appliedAs)}, so it will be superseded again, unless you also clear the ` +
              'name that work.alsoOnce gave the change: oncehook inbox clear also: NAME',
          ];
    case 'parked':
      return ['it waits in the events DLQ too: oncehook dlq redrive brings it back without its provider'];
    case 'failed':
      return [`it is claimable already; its ${attempts} attempts are no longer counted`];
    case 'claimed':
      return ['its last attempt died; if that worker still lives, it can commit nothing any more'];
    case 'cleared':
      return [];
    default:
      return assertNever(status);
  }
}

/**
 * Clears an event as it was shown.
 *
 * @returns what its row keeps of it.
 * @throws UserError when the row has changed since, or must be left as it is; nothing was changed.
 */
export async function clearEvent(
  inbox: Pick<OperatorInbox, 'clear'>,
  clock: Pick<Clock, 'now'>,
  seen: InboxRecord,
  wish: WhoAndWhy,
): Promise<HistoryEntry> {
  requireWhoAndWhy(wish);
  requireClearable(seen, clock.now());
  const entry = { at: toIso(clock.now()), ...wish, was: seen.row.status, processedAt: seen.processedAt };
  const ending = await inbox.clear(seen, entry);
  switch (ending) {
    case 'cleared':
      return entry;
    case 'changed':
      throw new UserError('the event has changed since it was shown, so nothing was done: look again and decide anew');
    default:
      return assertNever(ending);
  }
}

/**
 * How to make the provider send an event again.
 *
 * @param source Or what stands for one in a row of our own.
 */
export function redeliveryAdvice(source: Source | string, eventId: string): string {
  if (source === ALSO_SOURCE)
    return 'clear the event that is to be applied under this name, and have that one sent again';
  if (typeof source === 'string')
    return 'put its message back with oncehook dlq redrive --queue outbox, or dispatch it anew';
  switch (source.provider.name) {
    // https://docs.stripe.com/webhooks/process-undelivered-events, https://docs.stripe.com/cli/events/resend
    case 'stripe':
      return (
        `stripe events resend ${eventId} --webhook-endpoint=we_…, or in the Dashboard: Developers, Events, the event, ` +
        'Resend. Resends end after 15 days (Dashboard) and 30 days (CLI)'
      );
    // https://docs.github.com/en/webhooks/testing-and-troubleshooting-webhooks/redelivering-webhooks
    case 'github':
      return (
        'on GitHub: Settings, Webhooks, the webhook, Recent Deliveries, the delivery with this GUID, Redeliver. ' +
        'GitHub keeps deliveries for 3 days'
      );
    // https://www.standardwebhooks.com/
    case 'standard-webhooks':
      return `ask the sender of ${source.name} to send it again under the same webhook-id; most have a button Resend`;
    default:
      return `ask the provider of ${source.name} to send it again under the same id`;
  }
}
