import { gunzipSync } from 'node:zlib';
import type { Envelope } from '../../core/queue/envelope.ts';
import type { HistoryBodies } from './adapters/history-bodies.ts';
import type { HistoryTable } from './adapters/history-table.ts';

/** The event as it was received, or `undefined` if it was discarded or history has no payload for it. */
export async function loadEnvelope(
  table: Pick<HistoryTable, 'read' | 'readPayload'>,
  bodies: Pick<HistoryBodies, 'get'>,
  key: string,
): Promise<Envelope | undefined> {
  const record = await table.read(key);
  if (record === undefined || record.state === 'discarded') return undefined;
  const stored = await table.readPayload(key);
  if (stored === undefined) return undefined;
  const gzipped = record.bodyId === undefined ? stored.gzipped : await bodies.get(record.bodyId);
  return gzipped === undefined
    ? undefined
    : { ...stored.envelope, body: { kind: 'inline', bytes: gunzipSync(gzipped) } };
}
