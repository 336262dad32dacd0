/** A function records its own dedup window, because the sweep may never run under a window that is soon replaced. */
import { DeleteItemCommand } from '@aws-sdk/client-dynamodb';
import { describe, expect, it } from 'vitest';
import { createWindowRecorder } from '../../../lambda/adapters/dynamodb/window-record.ts';
import { WINDOWS_KEY } from '../../../lambda/contract.ts';
import { days, hours } from '../../../lambda/core/time.ts';
import { createApply } from '../../../lambda/entry/apply.ts';
import { TABLES } from '../../support/config.ts';
import { createMemoryStage } from '../../support/dynamodb-stage.ts';
import { anEvent } from '../../support/events.ts';
import { createManualClock } from '../../support/manual-clock.ts';
import type { Call } from '../../support/memory-dynamodb/interception.ts';
import { createProtocol, credit, sdkError } from '../../support/protocol.ts';

const isRecording = ({ name, input }: Call): boolean =>
  name === 'UpdateItemCommand' && JSON.stringify(input).includes(WINDOWS_KEY);

async function anInbox() {
  const stage = await createMemoryStage();
  const clock = createManualClock();
  /** Starts a function, and returns a way to send it an event that occurred at that time. */
  function start(dedupWindowDays: number | 'forever') {
    const recordWindow = createWindowRecorder(stage.client, { inboxTable: TABLES.inbox, dedupWindowDays }, clock);
    const protocol = createProtocol(stage, {
      clock,
      dedupWindowDays,
      createApply: (config, parts) => createApply(config, { ...parts, recordWindow }),
    });
    return async (eventId: string, occurredAt = clock.now()) =>
      (await protocol.process(anEvent({ eventId, occurredAt, receivedAt: clock.now() }), credit())).kind;
  }
  return { stage, clock, start, recordings: () => stage.calls.filter(isRecording).length };
}

describe('a dedup window that no sweep has seen', () => {
  it.each([0, 5])('parks the resend of an event that it forgot, %i hours after its function started', async (age) => {
    const { stage, clock, start } = await anInbox();
    const short = start(2);
    await short('first');
    clock.advance(hours(age));
    const occurredAt = clock.now();
    await short('paid');
    const long = start(35);

    clock.advance(days(3));
    await stage.client.send(
      new DeleteItemCommand({ TableName: TABLES.inbox, Key: { id: { S: anEvent({ eventId: 'paid' }).key } } }),
    );

    expect([await long('paid', occurredAt), await long('new')]).toEqual(['expired', 'processed']);
  });

  it('is recorded once for the events of half an hour, and never if it is forever', async () => {
    const { clock, start, recordings } = await anInbox();
    const send = start(14);

    await Promise.all([send('a'), send('b'), start('forever')('c')]);
    clock.advance(hours(0.5) - 1000);
    await send('d');

    expect(recordings()).toBe(1);
  });

  it('allows no claim until it is recorded', async () => {
    const { stage, start } = await anInbox();
    const send = start(14);
    stage.intercept((call) => (isRecording(call) ? { before: sdkError('InternalServerError') } : undefined));

    expect([await send('a'), await stage.items('inbox')]).toEqual(['store-down', []]);
    stage.intercept(undefined);
    expect(await send('a')).toBe('processed');
  });
});
