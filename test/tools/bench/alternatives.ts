/**
 * Prints one table that compares Oncehook's overhead with its alternatives. Each alternative ("side") is a complete
 * function in its own process, and the sides take turns. `main.ts` describes the flags.
 */

import { mkdtemp, rm } from 'node:fs/promises';
import { availableParallelism, cpus, loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { startAwsStub } from './aws-stub.ts';
import { measureBaseline } from './baseline.ts';
import { printHeading, printRow, type Row } from './budget.ts';
import { measureColdStarts } from './cold-starts.ts';
import { SECRET } from './events.ts';
import { STRIPE_SECRET } from './invoice.ts';
import { BATCH_LENGTH, BODIES, measureBatch, measureBody } from './large-deliveries.ts';
import { LENGTHS, measureLongLists } from './long-lists.ts';
import { measurePostgres } from './postgres.ts';
import { buildBaseline, buildPrograms } from './programs.ts';
import { measureReadThenWrite } from './read-then-write.ts';
import { formatRatio } from './repeat.ts';
import { DELAY_MS, KINDS, measureResponseTimes } from './response-times.ts';
import { SIDES, type SideName } from './sides.ts';
import { measureSingleEvents } from './single-events.ts';

const { values } = parseArgs({
  options: { seconds: { type: 'string', default: '300' }, baseline: { type: 'string' }, cpu: { type: 'boolean' } },
});
const limitMs = Number(values.seconds) * 1000;
const READERS = 30;

const folder = await mkdtemp(join(tmpdir(), 'oncehook-bench-'));
const aws = await startAwsStub(JSON.stringify({ stripe: [STRIPE_SECRET], lists: [SECRET] }));
const programs = await buildPrograms(folder, aws);

const PEERS = SIDES.filter((name) => name !== 'oncehook');
const row = (what: string, budget: string, cell: (name: SideName) => string): void =>
  printRow([what, budget, cell('oncehook')], PEERS.map(cell));
const ownRow = (own: Row): void =>
  printRow(
    own,
    PEERS.map(() => '–'),
  );
const timedRow = (what: string, budget: string, result: string): void => ownRow([what, budget, result, 'varies']);

async function finishTable(): Promise<void> {
  console.log(
    '\nParentheses give the 95% confidence interval of the median. ± marks an interval wider than 10% of it on either side.',
  );
  aws.close();
  await rm(folder, { recursive: true });
}

console.log(
  `${new Date().toISOString().slice(0, 10)}, Node ${process.versions.node}, ${availableParallelism()} × ${cpus()[0]?.model}, load ${loadavg()[0]?.toFixed(0)}`,
);
printHeading('', ['**Oncehook**', 'Powertools', 'check, then act', 'bare calls']);

const response = await measureResponseTimes(programs, aws, limitMs);
for (const [name, setting, budgets] of [
  ['byDefault', 'default settings', ['≤ 0.85', '≤ 1.1', '≤ 1.3', '≤ 1.1']],
  ['oncehook', 'history off', ['≤ 0.8', '≤ 1.1', '≤ 1.1', '≤ 1.1']],
  ['withEffects', 'with effects', ['≤ 1.2', '≤ 1.1', '≤ 1.3', '≤ 1.1']],
] as const) {
  for (const [n, kind] of KINDS.entries()) {
    const what = `${setting}, ${kind}: response time, with ${DELAY_MS} ms added to each request`;
    row(what, '', (side) => `${response.values[`${side === 'oncehook' ? name : side} ${kind}`].toFixed(1)} ms`);
    timedRow('÷ Powertools', budgets[n] ?? '', formatRatio(response.ratios[`${name} ${kind} ÷ Powertools`]));
  }
}

for (const size of Object.keys(BODIES) as (keyof typeof BODIES)[]) {
  const { values: times, ratios } = await measureBody(programs, aws, limitMs, size);
  for (const [name, setting] of [
    ['byDefault', 'default settings'],
    ['oncehook', 'history off'],
  ] as const) {
    for (const kind of ['response', 'CPU'] as const) {
      const both = `${times[`${name} ${kind}`].toFixed(1)} ms ÷ ${times[`powertools ${kind}`].toFixed(1)} ms`;
      const ratio = formatRatio(ratios[`${name} ${kind} ÷ Powertools`]);
      timedRow(`${setting}, body of ${size}: ${kind} time ÷ Powertools`, '', `${ratio}, ${both}`);
    }
  }
}

const batch = await measureBatch(programs, aws, limitMs);
for (const kind of ['response', 'CPU'] as const) {
  const both = `${batch.values[`byDefault ${kind}`].toFixed(0)} ms ÷ ${batch.values[`powertools ${kind}`].toFixed(0)} ms`;
  const ratio = formatRatio(batch.ratios[`byDefault ${kind} ÷ Powertools`]);
  timedRow(`default settings, batch of ${BATCH_LENGTH}: ${kind} time ÷ Powertools`, '', `${ratio}, ${both}`);
}

const single = await measureSingleEvents(programs, aws, limitMs);
for (const [kind, budget] of [
  ['new', '≤ 1.15'],
  ['duplicate', '≤ 1.6'],
] as const) {
  const ofBare = `1 (${single.values[`bare ${kind}`].toFixed(1)} ms)`;
  row(`history off, ${kind} event: CPU time`, '', (name) =>
    name === 'bare' ? ofBare : formatRatio(single.ratios[`${name} ${kind}`]),
  );
  timedRow('÷ Powertools', budget, formatRatio(single.ratios[`oncehook ${kind} ÷ Powertools`]));
  const asked = (name: SideName) => single.asked[`${name} ${kind}`];
  row('requests to DynamoDB', kind === 'new' ? '2' : '1', (name) => `${asked(name).requests}`);
  row('write units', kind === 'new' ? '9' : '1', (name) => `${asked(name).writeUnits}`);
  row('log bytes', '', (name) => `${asked(name).logBytes}`);
}

const cold = await measureColdStarts(programs, aws, limitMs);
row('history off, whole cold start: CPU time', '', (name) =>
  name === 'bare' ? `1 (${cold.values['bare start'].toFixed(0)} ms)` : formatRatio(cold.ratios[`${name} start`]),
);
for (const [kind, what, budgets] of [
  ['first', 'first response alone', { byDefault: '≤ 1', oncehook: '≤ 0.9', withEffects: '' }],
  ['start', 'whole cold start', { byDefault: '≤ 1.3', oncehook: '≤ 1.22', withEffects: '' }],
] as const) {
  for (const [name, setting] of [
    ['byDefault', 'default settings'],
    ['oncehook', 'history off'],
    ['withEffects', 'with effects'],
  ] as const) {
    const both = [name, 'powertoolsSecret' as const].map((side) => `${cold.values[`${side} ${kind}`].toFixed(0)} ms`);
    const result = `${formatRatio(cold.ratios[`${name} ${kind} ÷ Powertools`])}, ${both.join(' ÷ ')}`;
    timedRow(`${setting}, ${what} ÷ Powertools with Secrets Manager`, budgets[name], result);
  }
}
timedRow(
  'default settings, whole cold start ÷ Powertools with its secret in a variable',
  '',
  formatRatio(cold.ratios['byDefault start ÷ without a secret']),
);

if (values.baseline !== undefined) {
  const baseline = await buildBaseline(values.baseline, folder, programs.oncehook);
  const ratios = await measureBaseline({ current: programs.oncehook, baseline }, aws, limitMs);
  for (const [what, estimate] of Object.entries(ratios))
    timedRow(`${what}: CPU time ÷ baseline`, '', formatRatio(estimate));
}

if (values.cpu === true) {
  await finishTable();
  process.exit();
}

const lists = await measureLongLists(programs, aws, limitMs);
for (const part of ['receive', 'work'] as const) {
  for (const length of LENGTHS) {
    const cpu = `${lists.values[`${part} ${length}`].toFixed(2)} ms`;
    timedRow(`\`${part}\`, per event in a batch of ${length.toLocaleString('en')}`, '', cpu);
  }
  timedRow(`\`${part}\`, batch of 5,000 ÷ batch of 100`, '≤ 1.2', formatRatio(lists.ratios[part]));
}

const { guarded, conditional } = await measureReadThenWrite(READERS);
const times = `${guarded.seconds.toFixed(1)} s ÷ ${conditional.seconds.toFixed(1)} s`;
timedRow(
  `${READERS} concurrent read-then-write events: \`work.get\` ÷ hand-written condition`,
  // Both times are single samples of a random backoff, and ratios from 0.09 to 0.14 are normal.
  '≤ 0.25',
  `${(guarded.seconds / conditional.seconds).toFixed(2)} (${times})`,
);
timedRow('failed attempts', '0', `${guarded.failedAttempts} (hand-written: ${conditional.failedAttempts})`);

for (const each of await measurePostgres(limitMs)) ownRow(each);

await finishTable();
