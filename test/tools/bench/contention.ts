/** Events that compete for a key or the workers, in simulated time: `node test/tools/bench/contention.ts`. */
import { printHeading, printRow } from './budget.ts';
import { measureForwardOrder } from './forward-order.ts';
import { measureOneKey } from './one-key.ts';
import { measureSilentDatabase } from './silent-database.ts';
import { sized } from './smallest.ts';

printHeading('Contention');
for (const [count, requests, time] of [
  [200, '≤ 30', '≤ 5'],
  [2000, '≤ 60', ''],
] as const) {
  const { overlaps, requestsPerEvent, timesSerial } = await measureOneKey(sized(count));
  printRow([`${count} concurrent events on one key: overlapping runs`, '0', `${overlaps}`]);
  printRow(['requests per event', requests, requestsPerEvent.toFixed(1)]);
  printRow(['time ÷ serial time', time, timesSerial.toFixed(1)]);
}

printRow([
  'requests to DynamoDB for a forwarded event: plain / with `order` / with a scope',
  '2 / ≤ 5 / ≤ 5',
  (await measureForwardOrder()).join(' / '),
]);

const healthyWait = await measureSilentDatabase(sized(1000));
printRow(["healthy source's wait beside 1,000 events for a silent database", '≤ 10 s', `${healthyWait.toFixed(1)} s`]);
