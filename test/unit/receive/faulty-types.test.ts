import { describe, expect, it } from 'vitest';
import { decodeEnvelope, encodeEnvelope } from '../../../lambda/core/queue/envelope-codec.ts';
import { defineSources, hmac, type WebhookEvent } from '../../../lambda/oncehook.ts';
import { SHOP } from '../../support/flows/a-receiver.ts';
import { createTestSystem, HISTORY_QUEUE } from '../../support/history/test-system.ts';

async function aWildcardRule() {
  const handled: string[] = [];
  const shop = { provider: hmac(SHOP), on: { 'order.*': async ({ id }: WebhookEvent) => void handled.push(id) } };
  const sources = defineSources({
    inline: shop,
    later: { ...shop, process: 'queued' },
    list: { ...shop, provider: hmac({ ...SHOP, batch: '$' }), process: 'queued' },
    named: { ...shop, process: 'queued', id: ({ type }) => `${type.length}-${type.charCodeAt(type.length - 1)}` },
  });
  return { ...(await createTestSystem({ sources })), handled };
}

describe.each([
  ['half a surrogate pair', 'order.\ud83d', '7-55357'],
  ['420,000 characters', 'order.'.padEnd(420_000, 'x'), '420000-120'],
])('an event whose type has %s', (_what, type, derivedId) => {
  it.each(['inline', 'later', 'list', 'named'])('is processed once and recorded by the source %s', async (source) => {
    const stack = await aWildcardRule();
    const event = { id: 'h1', type };
    const id = source === 'named' ? derivedId : 'h1';

    for (const _delivery of [1, 2]) {
      const response = await stack.sendSigned(source, { body: JSON.stringify(source === 'list' ? [event] : event) });
      expect(response.statusCode).toBeLessThan(300);
      await stack.workAll();
    }

    expect(stack.handled).toEqual([id]);
    expect(stack.queues.messages(HISTORY_QUEUE).length).toBe(0);
    expect(await stack.json(`events show ${source} ${id}`)).toMatchObject([{ status: 'processed', payload: 'stored' }]);
  });
});

it('queues an event whose type is larger than an SQS message', async () => {
  const stack = await aWildcardRule();

  await stack.deliver('h1', 'order.'.padEnd(1_100_000, 'x'), {}, 'later');
  await stack.workAll();

  expect(stack.handled).toEqual(['h1']);
});

it.each([
  [1000, 'x'.repeat(1000)],
  [1001, `${'x'.repeat(999)}…`],
])('an envelope keeps 1,000 characters of a type of %i, and marks a cut', (length, kept) => {
  const fields = { v: 1, source: 'shop', eventId: 'h1', receivedAtMs: 1_800_000_000_000, headers: {}, body: '' };
  const envelope = decodeEnvelope(JSON.stringify({ ...fields, type: 'x'.repeat(length) }));

  expect(decodeEnvelope(encodeEnvelope(envelope)).types).toEqual([kept]);
});
