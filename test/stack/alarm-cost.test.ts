import { expect, it } from 'vitest';
import { textOf } from '../support/docs/pages.ts';
import { aPreset, aStack, someSources } from '../support/stack/a-stack.ts';
import { resourcesOfType } from '../support/stack/template.ts';

it('the manual prices the alarms of a stack with one source and a consumer by the metrics that they read', () => {
  const { template } = aStack({ sources: someSources({ shop: aPreset() }) });
  const counts = Object.values(resourcesOfType(template, 'AWS::CloudWatch::Alarm')).map(
    ({ Properties }): number => Properties.Metrics?.filter((query: object) => 'MetricStat' in query).length ?? 1,
  );
  const metrics = counts.reduce((sum, count) => sum + count);

  const row = /^\| \d+ alarms.*/m.exec(textOf('docs/reference/limits.md'))?.[0];

  expect(row?.match(/[\d.]+/g)?.map(Number)).toEqual([counts.length, metrics, metrics / 10]);
});
