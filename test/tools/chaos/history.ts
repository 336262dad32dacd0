/** Event history in the fault-injection run: outages of its table, and the audit of what it holds afterwards. */
import { gunzipSync } from 'node:zlib';
import { inboxKey } from '../../../lambda/core/inbox/inbox-key.ts';
import { createHistoryTable } from '../../../lambda/extensions/history/adapters/history-table.ts';
import type { FaultSource } from '../../../packages/local/gateway/faults/fault.ts';
import type { Clients } from './clients.ts';
import type { PlannedEvent } from './plan.ts';
import type { Totals } from './totals.ts';

export interface HistoryAudit {
  readonly acknowledged: number;
  /** Acknowledged events whose payload is in history. */
  readonly stored: number;
  readonly violations: readonly string[];
}

const AVAILABLE_MS = 6000;
const OUTAGE_MS = 10_000;

/**
 * Creates ten-second outages of the history table. The outages alternate between throttling requests and not
 * responding.
 */
export function createHistoryOutages(table: string): FaultSource {
  let startedAt: number | undefined;
  return ({ input }) => {
    if (input['TableName'] !== table) return undefined;
    startedAt ??= Date.now();
    const elapsed = Date.now() - startedAt;
    const cycle = OUTAGE_MS + AVAILABLE_MS;
    if (elapsed % cycle >= OUTAGE_MS) return undefined;
    return Math.floor(elapsed / cycle) % 2 === 0 ? { kind: 'throttle' } : { kind: 'cut', wait: 1500 };
  };
}

/**
 * Checks that history holds the payload of every acknowledged event, and that each record expires unless its event is
 * in the DLQ.
 */
export async function auditHistory(
  { dynamodb }: Clients,
  tableName: string,
  acknowledged: ReadonlySet<PlannedEvent>,
  { inbox, parked }: Totals,
): Promise<HistoryAudit> {
  const table = createHistoryTable(dynamodb, tableName);
  const statuses = new Map(inbox.map((row) => [row['id'], row['status']]));
  const violations: string[] = [];
  let stored = 0;
  for (const { source, id, account } of acknowledged) {
    const key = inboxKey(source, id);
    const [record, payload] = await Promise.all([table.read(key), table.readPayload(key)]);
    if (payload?.gzipped === undefined || !gunzipSync(payload.gzipped).includes(`"${account.replace('repo:', '')}"`)) {
      violations.push(`history ${key}: acknowledged, but its payload is not stored`);
      continue;
    }
    stored += 1;
    const expires = record?.expiresAt !== undefined;
    if (statuses.get(key) === 'parked' && expires) violations.push(`history ${key}: parked, but it expires`);
    if (statuses.get(key) === 'processed' && !expires && !parked.has(key)) {
      violations.push(`history ${key}: applied, but it never expires`);
    }
  }
  return { acknowledged: acknowledged.size, stored, violations };
}
