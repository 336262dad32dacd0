import { expect, it } from 'vitest';
import { measureSilentDatabase } from '../../bench/silent-database.ts';

it('two events for an unresponsive database block both workers for less than six seconds', async () => {
  const simulatedSeconds = await measureSilentDatabase(2, 2);

  expect(simulatedSeconds).toBeGreaterThan(1);
  expect(simulatedSeconds).toBeLessThan(6);
});
