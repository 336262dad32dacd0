/**
 * Measures the simulated time and the memory that `events repair` needs to find its events in history.
 * Run it with `node --expose-gc test/tools/bench/history/selection.ts`.
 */
import type { BatchGetItemInput, QueryInput } from '@aws-sdk/client-dynamodb';
import { HISTORY } from '../../../../lambda/contract.ts';
import { indexKeysOf, timeOf } from '../../../../lambda/extensions/history/records/timeline.ts';
import { receiptOf, runSearch, type SearchOptions, storeEvents } from '../../../support/long-search.ts';
import { printHeading, printRow } from '../budget.ts';
import { sized } from '../smallest.ts';

const LINE = 'events repair tenfold --source stripe --release bad';
const ONE_BAD_IN = 997;

const originals = storeEvents(2, (n) => ({ release: n === 0 ? 'bad' : 'good' }));
const keyOf = (n: number): string => `stripe#evt_${n}`;
const indexOf = (n: number) => indexKeysOf('other', keyOf(n), receiptOf(n), undefined);

/** Tables of `size` copies of the two stored events. They are made for each request, so that they are not on the heap. */
function copiedTables(size: number): SearchOptions['respond'] {
  const shards = Uint8Array.from({ length: size }, (_, n) => Number(indexOf(n).partition.at(-1)));
  function query({ ExpressionAttributeValues: values = {}, Limit = size }: QueryInput): object {
    const [timeline, shard] = String(values[':partition']?.S).split('#');
    const from = String(values[':from']?.S);
    const Items: object[] = [];
    const start = timeline === 'other' ? Math.max(0, Math.floor((timeOf(from) - receiptOf(0)) / 1000)) : size;
    for (let n = start; n < size && Items.length < Limit; n += 1) {
      if (shards[n] === Number(shard))
        Items.push({ id: { S: keyOf(n) }, [HISTORY.indexSortKey]: { S: indexOf(n).position } });
    }
    return { Items };
  }
  function readMany({ RequestItems = {} }: BatchGetItemInput): object {
    const [TableName = '', { Keys = [] } = {}] = Object.entries(RequestItems)[0] ?? [];
    const [bad, good] = [0, 1].map(
      (n) => Object(originals.run('GetItem', { TableName, Key: { id: { S: keyOf(n) } } })).Item,
    );
    const items = Keys.flatMap(({ id }) => {
      const [, S, n] = /^stripe#(evt_(\d+))$/.exec(id?.S ?? '') ?? [];
      return S === undefined ? [] : { ...(Number(n) % ONE_BAD_IN === 0 ? bad : good), id, eventId: { S } };
    });
    return { Responses: { [TableName]: items } };
  }
  return (action, input) => {
    if (action === 'Query') return query(Object(input));
    return action === 'BatchGetItem' ? readMany(Object(input)) : originals.run(action, input);
  };
}

async function select(size: number) {
  const tables = copiedTables(size);
  let requests = 0;
  let heapBytes = 0;
  const { notes, ms } = await runSearch(LINE, {
    respond(...request) {
      if (++requests % (size / 400) === 0) {
        globalThis.gc?.();
        heapBytes = Math.max(heapBytes, process.memoryUsage().heapUsed);
      }
      return tables(...request);
    },
  });
  if (!notes.includes(`\n${Math.ceil(size / ONE_BAD_IN)} events to repair.`)) throw new Error(`${LINE}: ${notes}`);
  return { seconds: ms / 1000, megabytes: heapBytes / 2 ** 20 };
}

const [small, large] = [await select(sized(20_000)), await select(sized(200_000))];
const heaps = [large, small].map(({ megabytes }) => `${megabytes.toFixed(1)} MB`).join(' ÷ ');

printHeading('Finding the events to repair, at 40 ms for each request');
printRow(['time to search 20,000 events', '≤ 6.5 s', `${small.seconds.toFixed(1)} s`]);
printRow([
  'events read in a second, among 200,000',
  '≤ 6,000',
  Math.round(200_000 / large.seconds).toLocaleString('en'),
]);
printRow([
  'peak live heap, 200,000 ÷ 20,000',
  '≤ 1.2',
  `${(large.megabytes / small.megabytes).toFixed(2)} (${heaps})`,
  'varies',
]);
