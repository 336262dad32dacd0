/** The cost and scaling budgets of event history. The figures are counts and sizes, so machine load does not affect them. */
import { measureCost } from './cost.ts';
import { measureLookups } from './lookups.ts';
import { waitingCountRow } from './waiting.ts';

const row = (...cells: readonly string[]): void => console.log(`| ${cells.join(' | ')} |`);

console.log();
row('Event history', 'Budget', 'Measured');
row('---', '---', '---');
for (const path of ['inline', 'ignored', 'queued', 'duplicate'] as const) {
  const { dollars, writeUnits, gzippedBytes } = await measureCost(path);
  const events = `a million ${path} events of 3 KB (${gzippedBytes} bytes gzipped), two tags, 30 days`;
  row(events, '≤ $4', `$${dollars.toFixed(2)} (${writeUnits} write units each)`);
}
const small = await measureLookups(10_000);
const large = await measureLookups(100_000);
for (const kind of ['page', 'tag lookup'] as const) {
  row(
    `${kind}: read requests at 100,000 and 10,000 events`,
    'equal',
    `${large[kind].requests} and ${small[kind].requests}`,
  );
  const ratio = (large[kind].heapBytes / small[kind].heapBytes).toFixed(2);
  row(
    `${kind}: memory allocated, 100,000 ÷ 10,000`,
    '≤ 1.2',
    `${ratio} (${Math.round(large[kind].heapBytes / 1024)} KB)`,
  );
}
row(...(await waitingCountRow()));
