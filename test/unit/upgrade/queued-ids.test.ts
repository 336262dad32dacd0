/** A message that was queued under an earlier ID, and the provider's redelivery, which gets the current ID. */
import { describe, expect, it, vi } from 'vitest';
import { hours, toIso } from '../../../lambda/core/time.ts';
import { defineSources, type IdentifiableEvent, linear, twilio } from '../../../lambda/oncehook.ts';
import { T0 } from '../../support/manual-clock.ts';
import { createReceiver, EVENTS } from '../../support/receiver.ts';

describe('a Linear project update that 0.21.0 queued', () => {
  const [FIRST, SECOND] = ['2026-12-01T00:00:00.000Z', '2026-12-01T00:00:00.100Z'];
  const SHORT_ID = `update|Project|p-1|${toIso(T0)}`;
  const update = (createdAt: string, webhookTimestamp: number) =>
    JSON.stringify({
      action: 'update',
      type: 'Project',
      createdAt,
      data: { id: 'p-1', updatedAt: toIso(T0) },
      webhookTimestamp,
    });

  async function aProject(source: object = {}) {
    const applied: string[] = [];
    const on = { Project: async ({ body }: { body: { createdAt: string } }) => void applied.push(body.createdAt) };
    const sources = defineSources({ s: { provider: linear(), process: 'inline', on, ...source } });
    const receiver = await createReceiver(sources, { s: ['whsec_test-secret-1'] });
    return {
      receiver,
      applied,
      async deliver(createdAt = FIRST) {
        receiver.clock.advance(1000);
        const { body } = await receiver.sendSigned('s', { body: update(createdAt, receiver.clock.now()) });
        expect(body).toMatch(/processed|duplicate/);
      },
      async drain(eventId = SHORT_ID) {
        const body = Buffer.from(update(FIRST, T0)).toString('base64');
        const types = { type: 'Project.update', baseTypes: ['Project'] };
        receiver.queues.put(
          EVENTS,
          JSON.stringify({ v: 1, source: 's', eventId, ...types, receivedAtMs: T0, headers: {}, body }),
        );
        await receiver.workAll();
        receiver.clock.advance(hours(1));
        await receiver.workAll();
      },
    };
  }

  const ownId = { id: ({ id }: IdentifiableEvent) => id };

  it.each([
    ['the defaults', {}],
    ['legacyIds: false', { legacyIds: false }],
    ['its own id function', ownId],
    ['a copy of the preset that has classify', { provider: { ...linear(), classify: () => undefined } }],
  ])('is applied once, before or after its redelivery, by a source with %s', async (_title, source) => {
    const [after, before] = [await aProject(source), await aProject(source)];

    await after.deliver();
    await after.drain();
    await before.drain();
    await before.deliver();

    for (const { applied, receiver } of [after, before])
      expect([applied, receiver.queued(), receiver.parked()]).toEqual([[FIRST], [], []]);
  });

  it('is not applied after its redelivery if the source has since dropped its own id function', async () => {
    const { deliver, drain, applied } = await aProject();

    await deliver();
    await drain(`own-${SHORT_ID}`);

    expect(applied).toEqual([FIRST]);
  });

  it('is applied after another update that had the same short ID', async () => {
    const { deliver, drain, applied } = await aProject();

    await deliver(SECOND);
    await drain();

    expect(applied).toEqual([SECOND, FIRST]);
  });
});

describe('a Twilio message that was queued without its URL', () => {
  const FORM = 'MessageSid=SM1&SmsStatus=received&Body=hi';
  const MESSAGE = `{"v":1,"source":"s","eventId":"SM1|received","type":"received","receivedAtMs":${T0},"headers":{},"body":"${btoa(FORM)}"}`;

  /** The first attempt to park the message claims its row, and cannot release it. */
  async function afterFailedPark(isRedelivered: boolean) {
    const handle = vi.fn(async () => {});
    const source = { provider: twilio(), publicUrl: 'https://hooks.example/in', on: { '*': handle } };
    const receiver = await createReceiver(defineSources({ s: source }), { s: ['ab'.repeat(16)] });
    if (isRedelivered) await receiver.sendSigned('s', { body: FORM });
    await receiver.workAll();
    expect(handle).toHaveBeenCalledTimes(Number(isRedelivered));

    const denied = Object.assign(new Error('denied'), { name: 'AccessDeniedException' });
    receiver.stage.intercept(({ name }) => (name === 'UpdateItemCommand' ? { before: denied } : undefined));
    receiver.queues.put(EVENTS, MESSAGE);
    await receiver.workAll();
    receiver.stage.intercept(undefined);
    expect(await receiver.stage.items('inbox')).toContainEqual(
      expect.objectContaining({ id: 's#SM1|received', status: 'claimed' }),
    );
    receiver.clock.advance(hours(1));
    await receiver.workAll();
    return { receiver, handle };
  }

  it('is not applied after its redelivery, even if its park fails and it is redriven', async () => {
    const { receiver, handle } = await afterFailedPark(true);

    receiver.redrive('command line');
    await receiver.workAll();

    expect(handle).toHaveBeenCalledTimes(1);
    expect(new Set(receiver.parked().map(({ parked }) => parked?.reason))).toEqual(new Set(['ambiguous-id']));
  });

  it('is applied once if an operator decides that it is new', async () => {
    const { receiver, handle } = await afterFailedPark(false);
    expect(handle).not.toHaveBeenCalled();

    receiver.redrive('forced');
    await receiver.workAll();

    expect([handle.mock.calls.length, receiver.parked(), receiver.queued()]).toEqual([1, [], []]);
  });
});
