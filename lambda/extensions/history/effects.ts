/**
 * Records what an attempt committed, with one history write after the commit. Effects never decide an outcome: a write
 * that fails is queued like any other, and a crash after the commit leaves them unrecorded. They are not part of
 * the commit, because a history outage would then fail events, and a full transaction has no room for them.
 *
 * If they were written beside the commit, a rejected one, such as a twin's, would show a credit that never happened.
 * Asking the inbox to confirm them would hide true effects once its row is gone. A consumed message has no effects,
 * because they would be more personal data for an erasure to find.
 */

import { storeOf } from '../../core/handler/store-of.ts';
import type { Committed } from '../../core/inbox/commit-request.ts';
import { inboxKey } from '../../core/inbox/inbox-key.ts';
import { summarise } from '../../core/outcome.ts';
import type { Telemetry } from '../../core/ports.ts';
import { toEnvelope } from '../../core/queue/envelope.ts';
import type { Environment } from '../../environment.ts';
import { tableName } from '../../process/handler/writes.ts';
import type { ProcessEvent } from '../../process/process-event.ts';
import type { Store } from '../../process/store.ts';
import type { HistoryEffects } from './adapters/history-effects.ts';
import type { DurableWrite } from './durable-writes.ts';
import { buildEffects, type DescribeTable } from './records/effects.ts';
import type { HistoryRecord } from './records/history-record.ts';
import type { WriteChange } from './write-change.ts';

interface EffectsDeps extends Pick<Environment<'work'>, 'tables' | 'keyAttributes'> {
  readonly write: DurableWrite;
  readonly telemetry: Pick<Telemetry, 'warn'>;
}

/** Adds the recording of effects. The recorder must wrap the result, so that the event has a record. */
export function recordEffects(deps: EffectsDeps, processEvent: ProcessEvent): ProcessEvent {
  const { tables, keyAttributes, write, telemetry } = deps;
  const names = new Map(Object.entries(tables).map(([key, physical]) => [physical, key]));
  const tableOf: DescribeTable = (table) => {
    const name = names.get(tableName(table));
    return name === undefined ? { name: tableName(table), key: [] } : { name, key: keyAttributes[name] ?? [] };
  };

  return async (event, context, invocation) => {
    // The recorder sets `onClaimed` unless the source has `history: false`. The effects of a route or a target are another service's.
    const { rule, onClaimed } = context;
    const store = rule && storeOf<Store>(rule.handle)?.name;
    if (onClaimed === undefined || rule === undefined || store === 'forward' || store === 'publish')
      return processEvent(event, context, invocation);

    let committed: Committed | undefined;
    const onCommit = (work: Committed): void => {
      committed = work;
    };
    const outcome = await processEvent(event, { ...context, onCommit }, invocation);
    if (outcome.kind !== 'processed' || committed === undefined) return outcome;
    try {
      const effects = buildEffects(committed, tableOf);
      await write([{ envelope: toEnvelope(event), state: 'accepted', at: effects.at, tags: [], effects }]);
    } catch (error) {
      const { source, eventId } = event;
      telemetry.warn('effects were not recorded', { source, eventId, errorName: summarise(error).name });
    }
    return outcome;
  };
}

/** Lets `write` also store the effects of a change. It returns no record for such a change, because it reads none. */
export const writingEffects =
  (write: WriteChange, stored: Pick<HistoryEffects, 'add'>): WriteChange<HistoryRecord | undefined> =>
  async (change, ...rest) => {
    const { effects, envelope } = change;
    if (effects === undefined) return write(change, ...rest);
    const key = inboxKey(envelope.source, envelope.eventId);
    if (await stored.add(key, effects)) return undefined;
    // The write that creates the record may still be queued.
    await write(change);
    await stored.add(key, effects);
    return undefined;
  };
