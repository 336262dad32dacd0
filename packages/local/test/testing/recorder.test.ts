import { expect, it } from 'vitest';
import { milliseconds } from '../../../../lambda/core/time.ts';
import { anEvent } from '../../../../test/support/events.ts';
import { createRecorder } from '../../testing/recorder.ts';

it('an outcome has the warning applied-elsewhere, but not as an enumerable property', () => {
  const ignore = (): void => {};
  const { eventEnded, outcomes } = createRecorder(ignore, ignore);

  eventEnded(
    { ...anEvent(), type: 'paid', secretIndex: 0 },
    { kind: 'processed', attempt: 1, warnings: ['applied-elsewhere'] },
    milliseconds(1),
  );

  expect(outcomes[0]?.warnings).toEqual(['applied-elsewhere']);
  expect(Object.keys(outcomes[0] ?? {})).not.toContain('warnings');
});
