import { expect, it } from 'vitest';
import { measureSilentDatabase } from '../../../tools/bench/silent-database.ts';

it('delays other sources by less than six seconds when two workers each hit an unresponsive database', async () => {
  const simulatedSeconds = await measureSilentDatabase(2, 2);

  expect(simulatedSeconds).toBeGreaterThan(1);
  expect(simulatedSeconds).toBeLessThan(6);
});
