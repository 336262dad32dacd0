import type { Command } from 'commander';
import { type AuditInfo, requireAuditInfo } from './confirm.ts';
import type { Context } from './context.ts';
import type { TargetOptions } from './options.ts';

export interface AuditOptions extends TargetOptions {
  readonly reason: string;
  readonly by?: string;
  readonly yes?: true;
}

export const withAuditOptions = (command: Command): Command =>
  command
    .requiredOption('--reason <text>', 'reason to record with the event')
    .option('--by <name>', 'operator name to record (default: ONCEHOOK_OPERATOR, or your user name)')
    .option('--yes', 'skip the confirmation');

export function auditInfoOf({ by, reason }: AuditOptions, context: Context): AuditInfo {
  const decision = { by: by ?? context.operatorName(), reason };
  requireAuditInfo(decision);
  return decision;
}
