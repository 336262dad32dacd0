import { afterEach, expect, it, vi } from 'vitest';
import { createProcessTerminal } from '../../../../cli/terminal/terminal.ts';

afterEach(() => vi.restoreAllMocks());

it.each([
  ['print', 'stdout'],
  ['note', 'stderr'],
] as const)('terminal.%s writes one line with its control characters escaped', (say, stream) => {
  const written: string[] = [];
  vi.spyOn(process[stream], 'write').mockImplementation((text) => written.push(String(text)) > 0);
  const row = { eventId: 'e\u009b31m\u2028\u007f' };

  createProcessTerminal()[say](JSON.stringify(row));

  expect(written).toEqual(['{"eventId":"e\\u009b31m\\u2028\\u007f"}\n']);
  expect(JSON.parse(written.join(''))).toEqual(row);
});
