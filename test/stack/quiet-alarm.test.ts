import { describe, expect, it } from 'vitest';
import { defineSources, hours } from '../../lambda/oncehook.ts';
import { aPreset, aStack } from '../support/stack/a-stack.ts';
import { resourcesOfType } from '../support/stack/template.ts';

const sourcesWith = (quietAfter: number) =>
  defineSources({
    patient: { provider: aPreset(), on: { thing: async () => {} }, quietAfter: quietAfter as never },
    shop: { provider: aPreset(), on: { thing: async () => {} } },
  });

const quietAlarms = (quietAfter: number) =>
  Object.values(resourcesOfType(aStack({ sources: sourcesWith(quietAfter) }).template, 'AWS::CloudWatch::Alarm'))
    .map(({ Properties }) => Properties)
    .filter(({ AlarmDescription }) => AlarmDescription.startsWith('Quiet.'));

describe('a source with quietAfter', () => {
  it('has an alarm that fires after that many consecutive hours without an event', () => {
    const [alarm, ...others] = quietAlarms(hours(6));

    expect(others).toEqual([]);
    expect(alarm).toMatchObject({
      MetricName: 'Received',
      Dimensions: [{ Name: 'source', Value: 'patient' }],
      Statistic: 'Sum',
      Period: 3600,
      EvaluationPeriods: 6,
      ComparisonOperator: 'LessThanThreshold',
      Threshold: 1,
      TreatMissingData: 'breaching',
    });
    expect(JSON.stringify(alarm?.AlarmName)).toContain('-Quiet-patient"');
    expect(alarm?.AlarmDescription).toContain('Source patient received no event for 6 h');
  });

  it.each([
    [6, 360],
    [48, 2880],
    [49, 2880],
  ])('of %i hours cannot fire for %i minutes after the first deployment', (period, minutes) => {
    expect(quietAlarms(hours(period))[0]?.WarmUpConfiguration).toEqual({
      WarmUpPeriodDurationInMinutes: minutes,
      OnlyStartEvaluatingAfterWarmUpPeriodEnds: true,
    });
  });

  it('accepts only whole hours from 1 to 168', () => {
    expect(quietAlarms(hours(168))[0]?.EvaluationPeriods).toBe(168);
    for (const wrong of [0, hours(169), hours(0.5), 6.5, -hours(1)]) {
      expect(() => sourcesWith(wrong)).toThrow(
        'quietAfter to be a duration from hours(1) to hours(168), in whole hours',
      );
    }
  });
});
