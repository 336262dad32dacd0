import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { openPositions } from '../../mappings/positions.ts';

let folder: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'oncehook-test-'));
});
afterAll(() => rm(folder, { recursive: true, force: true }));

describe('stream positions', () => {
  it('are restored from their file in the next run', () => {
    const file = join(folder, 'positions.json');
    openPositions(file)('Mapping').set('shard', { after: '7' });

    const next = openPositions(file);

    expect(next('Mapping').get('shard')).toEqual({ after: '7' });
    expect(next('Other').get('shard')).toBeUndefined();
  });

  it('cannot be opened from a damaged file', async () => {
    const file = join(folder, 'damaged.json');
    await writeFile(file, '[["Mapping');

    expect(() => openPositions(file)).toThrow(
      `${file} cannot be read. Restore it, or choose another folder: npx oncehook start --data DIR`,
    );
  });

  it('are kept in memory for a mapping that restarts in the same run', () => {
    const positionsOf = openPositions(undefined);
    positionsOf('Mapping').set('shard', 'ended');

    expect(positionsOf('Mapping').get('shard')).toBe('ended');
  });
});
