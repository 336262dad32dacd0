/** The faults that a schedule can inject into an attempt, and their descriptions in a failure report. */
import { OUTBOX_SOURCE, sourceOfMessage } from '../../../lambda/core/inbox/inbox-key.ts';
import { tenantOfKey } from '../../../lambda/core/inbox/tenant-keys.ts';
import type { Checkpoint } from '../../../lambda/core/ports.ts';

/** A pause (hold) or crash that is injected into the first attempt of an event or message that reaches `point`. */
export interface Fault {
  /** `hold` pauses the attempt and lets the next event run first. */
  readonly action: 'hold' | 'crash';
  readonly point: Checkpoint | 'statement';
  /** The inbox key of the event or message. */
  readonly key: string;
  /** The step's name, or the statement's number, from 1. */
  readonly which?: string | number | undefined;
}

const MAX_SQL_CHARACTERS = 80;

/** Describes a fault in one sentence. `sql` is the statement before which the attempt is paused. */
export function describeFault({ action, point, key, which }: Fault, sql = ''): string {
  const text = sql.trim().replace(/\s+/g, ' ');
  const when: Readonly<Record<Fault['point'], string>> = {
    'after-step': `after its step "${which}" has made its call, before the result is recorded`,
    'before-transaction': 'before its transaction opens',
    statement: `before its SQL statement ${which} (${text.length > MAX_SQL_CHARACTERS ? `${text.slice(0, MAX_SQL_CHARACTERS)}…` : text})`,
    'before-commit': 'just before its commit',
    'before-mark': 'after it was applied, before it is marked as processed',
    'after-commit': 'just after its commit',
  };
  return `${nameOf(key)} ${action === 'hold' ? 'is held' : 'crashes'} ${when[point]}`;
}

/** Returns the name that a failure report uses for the event or message with this inbox key. */
export function nameOf(key: string): string {
  const id = key.slice(key.indexOf('#') + 1);
  if (sourceOfMessage(key) === OUTBOX_SOURCE) return `The consumer of ${id}`;
  const tenant = tenantOfKey(key);
  return tenant === undefined ? id : `${id} of tenant ${tenant}`;
}
