/** What the CLI and the console tell an operator before and after a discard. */
import { assertNever } from '../../lambda/core/assert-never.ts';
import { MAX_KEYS_AT_ONCE } from '../../lambda/core/inbox/inbox-record.ts';
import { repairNameOf } from '../../lambda/core/repair.ts';
import { printable } from '../base/printable.ts';
import { suggest } from '../base/suggest.ts';
import type { EventServices } from '../records/event-services.ts';
import { statusOf } from '../records/event-summary.ts';
import type { DeadLetter } from './read-dead-letter.ts';
import type { DiscardResult } from './record-discard.ts';
import { nameOf } from './report.ts';

export const RUNNING = 'skipped: an attempt is running, and may apply it. If that attempt fails, discard it again';

/** Returns a warning for each event that is not simply parked, because its dead letter may look like a mere leftover. */
export async function findWaiting(
  { inbox, history }: Pick<EventServices, 'inbox' | 'history'>,
  deadLetters: readonly DeadLetter[],
): Promise<readonly string[]> {
  const events = deadLetters.filter((each) => each.kind === 'event' && each.envelope.itemIndex !== 'all');
  const keys = [...new Set(events.map(({ identity }) => identity))];
  const waiting: string[] = [];
  for (let n = 0; n < keys.length; n += MAX_KEYS_AT_ONCE) {
    const group = keys.slice(n, n + MAX_KEYS_AT_ONCE);
    const [rows, records] = await Promise.all([inbox.readMany(group), history?.readMany(group)]);
    for (const [key, listed] of rows) {
      if (listed.kind !== 'row') continue;
      if (['failed', 'cleared', 'queued'].includes(statusOf({ record: records?.get(key), inbox: listed.record })))
        waiting.push(`${printable(key)} is waiting for another attempt. The discard stops that too.`);
    }
  }
  return waiting;
}

/** Says what a discard did not achieve, if anything. */
export function warningOf(deadLetter: DeadLetter, result: DiscardResult | undefined): string | undefined {
  const name = printable(nameOf(deadLetter));
  switch (result?.kind) {
    case 'finished':
      return `${name} had already finished. Only its dead letter was deleted.`;
    case 'not-stopped':
      return `${name} ${result.why}, so any copies that wait in the queue were not stopped. ${result.error ?? ''}`.trim();
    case 'stopped':
    case 'running':
    case undefined:
      return undefined;
    default:
      return assertNever(result);
  }
}

/** Says how the discarded events and repairs can still be applied. */
export function waysBack(discarded: readonly DeadLetter[]): readonly string[] {
  const envelopes = discarded.flatMap((each) => (each.kind === 'event' ? each.envelope : []));
  const bySource = Map.groupBy(envelopes, ({ source }) => source);
  const repairs = [...bySource].flatMap(([source, [first, ...others]]) => {
    const name = repairNameOf(source);
    if (name === undefined || first === undefined) return [];
    const eventId = others.every((other) => other.eventId === first.eventId) ? first.eventId : 'EVENT_ID';
    const clear = suggest('inbox clear --reason TEXT', source, eventId);
    return printable(`To run a discarded repair after all, run \`${clear}\`, and then repeat events repair ${name}.`);
  });
  return [
    ...repairs,
    ...(bySource.size > repairs.length ? ['If the provider resends a discarded event, it is retried.'] : []),
    ...(envelopes.some(({ itemIndex }) => itemIndex === 'all')
      ? ['If a discarded batch is resent within 14 days, its invalid entries are not parked again.']
      : []),
  ];
}
