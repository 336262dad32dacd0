import { existsSync } from 'node:fs';
import { DATA_VERSION, damagedFile, readDataFile, requireVersion } from '../base/data-format.ts';
import { replaceFile } from '../base/write-file.ts';
import type { ShardPosition } from './stream-source.ts';

/** A mapping's checkpoint in each shard. */
export interface Positions {
  get(shardId: string): ShardPosition | 'ended' | undefined;
  set(shardId: string, position: ShardPosition | 'ended'): void;
}

/**
 * Opens the stream positions of all mappings, by logical ID.
 *
 * @param file persists the positions between runs. Without it, a persisted stream would be reread from the start and
 * its messages sent again.
 */
export function openPositions(file: string | undefined): (logicalId: string) => Positions {
  const kept = new Map<string, ShardPosition | 'ended'>(file === undefined ? [] : read(file));

  return (logicalId) => ({
    get: (shardId) => kept.get(`${logicalId} ${shardId}`),
    set(shardId, position) {
      kept.set(`${logicalId} ${shardId}`, position);
      if (file === undefined) return;
      // The format version is stored as an extra entry in the list of positions.
      replaceFile(file, JSON.stringify([['v', DATA_VERSION], ...kept]));
    },
  });
}

function read(file: string): readonly (readonly [string, ShardPosition | 'ended'])[] {
  const entries = existsSync(file) ? readDataFile(file) : [];
  if (!Array.isArray(entries) || entries.some((entry) => !Array.isArray(entry))) throw damagedFile(file);
  requireVersion(file, new Map(entries).get('v'));
  return entries.filter(([key]) => key !== 'v');
}
