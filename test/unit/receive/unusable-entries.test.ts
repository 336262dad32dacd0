import { describe, expect, it } from 'vitest';
import { defineSources } from '../../../lambda/authoring/define-sources.ts';
import { days } from '../../../lambda/core/time.ts';
import { type Handler, hmac } from '../../../lambda/oncehook.ts';
import { sdkError } from '../../support/protocol.ts';
import { createReceiver, DEAD_LETTERS } from '../../support/receiver.ts';

/** Whether the source's `id` override has been fixed, so that it returns an ID for the entry `odd`. */
let isFixed = false;
const note: Handler<never> = async (event, work) => work.emit('noted', { id: event.id });
const list = {
  provider: hmac({ header: 'x-signature', id: '$.id', type: '$.type', batch: '$', redelivers: true }),
  on: { note },
  id: (event: { readonly id: string }) => (event.id === 'odd' && !isFixed ? ' ' : event.id),
};
const sources = defineSources({ inline: { ...list, process: 'inline' }, queued: list });
const secrets = { inline: ['test-secret-1'], queued: ['test-secret-1'] };
const make = () => {
  isFixed = false;
  return createReceiver(sources, secrets);
};
type TestReceiver = Awaited<ReturnType<typeof make>>;

const BODY = JSON.stringify(['e1', 'odd', 'e3'].map((id) => ({ id, type: 'note' })));
const deliver = (receiver: TestReceiver, source: string) => receiver.sendSigned(source, { body: BODY });
const noted = async ({ stage }: TestReceiver) => (await stage.items('outbox')).map(({ payload }) => payload).toSorted();
const batchStatus = async ({ stage }: TestReceiver) =>
  (await stage.items('inbox')).find(({ type }) => type === 'delivery')?.['status'];

describe.each(['inline', 'queued'])('unusable batch entries at the %s source', (source) => {
  it('are parked once, however often the batch is redelivered', async () => {
    const receiver = await make();

    const responses = [];
    for (let n = 0; n < 3; n += 1) {
      responses.push((await deliver(receiver, source)).statusCode);
      await receiver.workAll();
      receiver.clock.advance(days(1));
    }

    expect(responses).toEqual([200, 200, 200]);
    expect(receiver.parked()).toMatchObject([{ itemIndex: 'all', parked: { reason: 'permanent' } }]);
    expect(await noted(receiver)).toEqual(['{"id":"e1"}', '{"id":"e3"}']);
  });

  it('are parked again if redelivered after the first dead letter has expired', async () => {
    const receiver = await make();
    await deliver(receiver, source);
    await receiver.workAll();

    receiver.clock.advance(days(14) + 1);
    await deliver(receiver, source);
    await receiver.workAll();

    expect(receiver.parked().filter(({ itemIndex }) => itemIndex === 'all')).toHaveLength(2);
  });

  it('are applied by a redrive after the source is fixed, without reapplying the other entries', async () => {
    const receiver = await make();
    await deliver(receiver, source);
    await receiver.workAll();
    expect(await batchStatus(receiver)).toBe('parked');

    isFixed = true;
    receiver.redrive();
    await receiver.workAll();

    expect(await noted(receiver)).toEqual(['{"id":"e1"}', '{"id":"e3"}', '{"id":"odd"}']);
    expect(await batchStatus(receiver)).toBe('processed');
    expect(receiver.parked()).toEqual([]);
  });

  it('are parked again by a redrive before the source is fixed', async () => {
    const receiver = await make();
    await deliver(receiver, source);
    await receiver.workAll();

    receiver.redrive();
    await receiver.workAll();

    expect(receiver.parked()).toMatchObject([{ itemIndex: 'all' }]);
    expect(await batchStatus(receiver)).toBe('parked');
  });

  it('cause a 5xx response if they can be neither queued nor parked', async () => {
    const receiver = await make();
    receiver.queues.before = () => {
      throw sdkError('TimeoutError');
    };

    expect((await deliver(receiver, source)).statusCode).toBeGreaterThanOrEqual(500);
    receiver.queues.before = () => {};
    expect((await deliver(receiver, source)).statusCode).toBe(200);
    await receiver.workAll();
    expect(receiver.parked()).toHaveLength(1);
  });
});

it('responds 500 for an inline batch, and keeps a queued one, if its unusable entries cannot be parked', async () => {
  const receiver = await make();
  receiver.queues.before = (url) => {
    if (url === DEAD_LETTERS) throw sdkError('TimeoutError');
  };

  const responses = [await deliver(receiver, 'inline'), await deliver(receiver, 'queued')];
  await receiver.workAll();

  expect(responses.map(({ statusCode }) => statusCode)).toEqual([500, 200]);
  expect(receiver.queued()).toMatchObject([{ source: 'queued', itemIndex: 'all' }]);
  receiver.queues.before = () => {};
  receiver.clock.advance(3_600_000);
  await deliver(receiver, 'inline');
  await receiver.workAll();
  expect(receiver.parked().map(({ source }) => source)).toEqual(['inline', 'queued']);
  expect(receiver.queued()).toEqual([]);
});
