/**
 * `dlq list --source X` shows the repairs of X, but a redrive or discard leaves them. A command that was meant for events
 * must not decide about a repair.
 */
import { forTenant, withoutTenant } from '../../lambda/core/inbox/tenant-keys.ts';
import type { Terminal } from '../base/ports.ts';
import { plural, printable } from '../base/printable.ts';
import { splitSourceFilter } from '../base/source-filter.ts';
import { asOptions, suggest } from '../base/suggest.ts';
import { splitKey } from '../records/event-summary.ts';
import { matchesId } from './select-by-id.ts';
import type { DlqChoice } from './select-messages.ts';

/** Returns a choice that collects the repairs which it leaves out, and a function that prints the command for them. */
export function withLeftOutRepairs<Choice extends DlqChoice & { readonly reason?: string }>(
  verb: 'redrive' | 'discard',
  choice: Choice,
): readonly [choice: Choice, note: (terminal: Pick<Terminal, 'note'>) => void] {
  const { queue, id, type, tag, because, max, reason } = choice;
  const { tenant } = splitSourceFilter(choice);
  const keys = new Set<string>();
  const onRepair: DlqChoice['onRepair'] = (deadLetter) => {
    if (id === undefined || matchesId(deadLetter, id)) keys.add(deadLetter.identity);
  };

  function note(terminal: Pick<Terminal, 'note'>): void {
    for (const [source, { length }] of Map.groupBy(keys, (key) => withoutTenant(splitKey(key).source))) {
      const options = asOptions({ queue, source: forTenant(source, tenant), id, type, tag, because, max, reason }).join(
        ' ',
      );
      const what =
        queue === undefined || queue === 'events'
          ? plural(length, 'parked repair')
          : `${plural(length, 'message')} of a repair`;
      terminal.note(printable(`Left out: ${what}. To include repairs, run: ${suggest(`dlq ${verb} ${options}`)}`));
    }
  }
  return [{ ...choice, onRepair }, note];
}
