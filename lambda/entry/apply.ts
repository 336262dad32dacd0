import { createInboxStore } from '../adapters/dynamodb/inbox-store.ts';
import { createLockStore } from '../adapters/dynamodb/lock-store.ts';
import { createTableReader } from '../adapters/dynamodb/table-reader.ts';
import { dedupWindow } from '../core/inbox/dedup-window.ts';
import type { Environment } from '../environment.ts';
import type { ApplyParts } from '../function-parts.ts';
import { createProcessEvent, type ProcessDeps, type ProcessEvent } from '../process/process-event.ts';
import type { KeysOf } from '../process/writes.ts';

type Config = Omit<Environment<'consume'>, 'secrets' | `outbox${string}`> &
  Partial<Pick<Environment<'work'>, 'outboxTable' | 'sequencesTable'>> &
  Pick<ProcessDeps, 'joinMs' | 'maxAttempts' | 'retryAfterSeconds'>;

/**
 * Joins the protocol to its tables, for every function that applies something once. The limits that a function is told reach it
 * by their own names.
 */
export function createApply(
  config: Config,
  { dynamodb, clock, chance, telemetry, mapStack, reusesEventIds }: ApplyParts,
): ProcessEvent {
  const tables = { inbox: config.inboxTable, outbox: config.outboxTable, sequences: config.sequencesTable };
  return createProcessEvent({
    ...config,
    clock,
    chance,
    telemetry,
    mapStack,
    reusesEventIds,
    inbox: createInboxStore(dynamodb, tables),
    locks: createLockStore(dynamodb, tables.sequences),
    reader: createTableReader(dynamodb),
    window: dedupWindow(config.dedupWindowDays),
    reservedTables: Object.values(tables).filter((name) => name !== undefined),
    keysOf: keyAttributesIn(config),
  });
}

/**
 * The key attributes of the user's tables by the tables' real names, as far as the stack knew them. With them two writes to
 * one item are refused before anything is sent.
 */
export function keyAttributesIn({ tables, keyAttributes }: Pick<Config, 'tables' | 'keyAttributes'>): KeysOf {
  const byName = new Map(Object.entries(keyAttributes).map(([key, names]) => [tables[key], names]));
  return (name) => byName.get(name);
}
