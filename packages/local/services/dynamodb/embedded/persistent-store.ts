import { memberAt } from '../../../../../lambda/core/unknown-value.ts';
import { writing } from '../../../base/write-file.ts';
import { appendToJournal, compact, type Entry, readJournal, rewriteJournal } from './journal.ts';
import { createStore, type Store } from './store.ts';
import { RETENTION_MS } from './stream.ts';

/** Actions that define a table. They are journaled in addition to item changes. */
const TABLE_ACTIONS = new Set(['CreateTable', 'UpdateTimeToLive']);

/**
 * Opens a persistent store. Each request's changes are written to the file before the response is returned. Client
 * tokens are not persisted.
 *
 * @param importOnce imports external data atomically, at most once per file
 */
export function openPersistentStore(
  file: string,
  now: () => number = Date.now,
  importOnce?: (run: Store['run']) => void,
): Pick<Store, 'run' | 'expire'> {
  let written: Entry[] = [];
  const store = createStore({
    now,
    onChange: ({ old: _, now: item, ...change }) =>
      written.push({ kind: 'change', ...change, ...(item !== undefined && { item }) }),
  });

  const run: Store['run'] = (action, input) => {
    const output = store.run(action, input);
    if (TABLE_ACTIONS.has(action)) written.push({ kind: 'action', action, input, atMs: now() });
    return output;
  };

  const journal = readJournal(file);
  const entries = compact(journal.entries, now() - RETENTION_MS);
  for (const entry of entries) {
    if (entry.kind === 'action') store.run(entry.action, entry.input);
    else store.table(entry.table).write(entry.key, entry.item, entry);
    if (entry.kind !== 'action' || entry.action !== 'CreateTable') continue;
    const name = String(memberAt(entry.input, 'TableName'));
    if (entry.atMs === undefined) store.createdAtMs.delete(name);
    else store.createdAtMs.set(name, entry.atMs);
  }
  written = [];
  if (!journal.hasImported) importOnce?.(run);
  const hasImported = journal.hasImported || importOnce !== undefined;
  rewriteJournal(file, { entries: [...entries, ...written], hasImported });
  written = [];

  function save(): void {
    if (written.length > 0) writing(file, () => appendToJournal(file, written));
    written = [];
  }

  return {
    run(action, input) {
      const output = run(action, input);
      save();
      return output;
    },
    expire() {
      store.expire();
      save();
    },
  };
}
