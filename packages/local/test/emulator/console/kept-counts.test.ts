import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { OUTCOME_MESSAGE } from '../../../../../lambda/contract.ts';
import { days } from '../../../../../lambda/core/time.ts';
import { countDuplicates } from '../../../emulator/console/duplicate-counts.ts';
import { createLogFeed } from '../../../functions/log-feed.ts';
import { openMetricStore } from '../../../services/monitoring/metric-store.ts';
import { statisticOf } from '../../../services/monitoring/statistic.ts';

function aFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'oncehook-data-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

function start(folder?: string) {
  const logs = createLogFeed();
  const read = openMetricStore(logs, folder);
  return {
    duplicatesOf: countDuplicates(logs, folder),
    received: () => read({ namespace: 'N', name: 'Received', dimensions: { source: 'stripe' }, unit: undefined }),
    log(fields: object = {}, Timestamp = Date.now()) {
      const CloudWatchMetrics = [{ Namespace: 'N', Dimensions: [['source']], Metrics: [{ Name: 'Received' }] }];
      const line = { message: OUTCOME_MESSAGE, outcome: 'duplicate', source: 'stripe', eventId: 'e1', Received: 1 };
      const text = JSON.stringify({ ...line, _aws: { Timestamp, CloudWatchMetrics }, ...fields });
      logs.write({ functionKey: 'receive', instanceId: '1', from: 'function', text });
    },
  };
}

it("counts no twin, no retry that an operator made unnecessary, and no other tenant's duplicate", () => {
  const { log, duplicatesOf } = start();

  for (const fields of [{}, { reason: 'finished-by-operator' }, { appliedAs: 'stripe#e0' }, { tenant: '7' }, {}])
    log(fields);

  expect([duplicatesOf('stripe', 'e1'), duplicatesOf('stripe/7', 'e1')]).toEqual([2, 1]);
});

it('keeps the metrics of lines that the log has dropped', () => {
  const { log, received } = start();

  for (let n = 0; n < 20_001; n += 1) log();

  expect(received()).toHaveLength(20_001);
});

it.each(['memory', 'a folder'])(
  'drops the oldest tenth of the metrics in %s after 100,000 lines',
  (place) => {
    const folder = place === 'memory' ? undefined : aFolder();
    const { log, received } = start(folder);
    const logUpTo = (from: number, to: number) => {
      for (let n = from; n <= to; n += 1) log({ outcome: 'processed', Received: n });
    };

    logUpTo(1, 100_000);
    expect(received()).toHaveLength(100_000);
    logUpTo(100_001, 100_002);

    expect([received().length, received()[0]?.value]).toEqual([90_002, 10_001]);
    if (folder !== undefined)
      expect(readFileSync(join(folder, 'metrics.jsonl'), 'utf8').match(/"Received":/g)).toHaveLength(90_002);
  },
  60_000,
);

it('finds the extremes of more values than a function can take as arguments', () => {
  const values = Array.from({ length: 1_000_000 }, (_, n) => n);

  expect(['Minimum', 'Maximum'].map((name) => statisticOf(name)?.(values))).toEqual([0, 999_999]);
});

it('stores no other field of a line with its metrics, and removes them after 31 days', () => {
  const folder = aFolder();
  const { log } = start(folder);
  for (const age of [30, 32]) log({ errorMessage: 'ada@example.com' }, Date.now() - days(age));

  expect(start(folder).received()).toHaveLength(1);
  expect(readFileSync(join(folder, 'metrics.jsonl'), 'utf8')).not.toMatch(/ada@|e1/);
});

it('continues after a write that was interrupted', () => {
  const folder = aFolder();
  start(folder).log();
  appendFileSync(join(folder, 'duplicates.jsonl'), '{"key":"str');

  start(folder).log();

  expect(start(folder).duplicatesOf('stripe', 'e1')).toBe(2);
});

it.each([
  ['{"v":2}\n', 'has format version 2'],
  ['{"v":1}\nx\n', 'cannot be read'],
])('rejects the file %j, and leaves it unchanged', (text, message) => {
  const folder = aFolder();
  writeFileSync(join(folder, 'metrics.jsonl'), text);

  expect(() => start(folder)).toThrow(message);
  expect(readFileSync(join(folder, 'metrics.jsonl'), 'utf8')).toBe(text);
});
