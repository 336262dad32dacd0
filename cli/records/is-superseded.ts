/**
 * Predicts whether the replay of an ordered event would be superseded. An event's resource and sequence are computed by
 * the application's code, and only the sequences in DynamoDB can be read. An event that cannot be checked is replayed,
 * which is safe: the worker checks the order in any case.
 */

import { withTenants } from '../../lambda/authoring/tenant-sources.ts';
import { judgeSequence, sequencesOf } from '../../lambda/core/inbox/sequence.ts';
import { hasCapability } from '../../lambda/core/inbox/store-capabilities.ts';
import { once } from '../../lambda/core/once.ts';
import { createOpenEnvelope } from '../../lambda/identity/open-envelope.ts';
import { ruleFor } from '../../lambda/identity/rule-for.ts';
import { readInput } from '../../lambda/process/handler/handler-input.ts';
import type { Context } from '../toolkit/context.ts';
import { applicationSources } from '../toolkit/deployed-sources.ts';
import type { HistoryServices } from './event-services.ts';
import type { RecordedEvent } from './event-summary.ts';

/** The returned function is false for an event that it cannot check, and says so once. */
export function createIsSuperseded(
  { deployment, history }: HistoryServices,
  context: Context,
): (event: RecordedEvent) => Promise<boolean> {
  const loadSources = once(() => applicationSources(context));
  const open = createOpenEnvelope({ get: async () => undefined });
  const noteUnchecked = once(async () =>
    context.terminal.note(
      "note: The order of some events was not checked, which needs your project's code and sequences in DynamoDB. " +
        'The worker marks those that are out of date as superseded, and writes nothing for them.',
    ),
  );

  async function check({ record, inbox }: RecordedEvent): Promise<boolean | undefined> {
    if (inbox === undefined || hasCapability(inbox.row.store, 'holdsSequences')) return undefined;
    const { row } = inbox;
    const sources = await loadSources();
    const source = sources && withTenants(sources).get(row.source);
    const rule = source && ruleFor(source, record);
    const stored = rule && (await history.load(record));
    const opened = source && stored && (await open(source, stored));
    if (rule === undefined || opened?.kind !== 'event') return undefined;
    const event = { ...opened.event, eventId: row.eventId, key: row.key };
    const input = await readInput(rule, { event, receivedAt: row.receivedAt });
    if (input.kind !== 'input' || input.order === undefined) return undefined;
    const sequences = await deployment.sequences();
    for (const { key, holder } of sequencesOf(event, input.order)) {
      const last = await sequences.read(key);
      // A tie is left to the worker, because its outcome can depend on the name that the handler gives the change.
      if (judgeSequence(last, { ...input.order, tie: 'apply' }, holder) === 'stale') return true;
    }
    return false;
  }

  return async (event) => {
    const isSuperseded = await check(event);
    if (isSuperseded === undefined) await noteUnchecked();
    return isSuperseded === true;
  };
}
