import { defineSources } from '../../../lambda/authoring/define-sources.ts';
import type { Envelope } from '../../../lambda/core/queue/envelope.ts';
import { encodeEnvelope } from '../../../lambda/core/queue/envelope-codec.ts';
import { type Handler, hmac } from '../../../lambda/oncehook.ts';
import { createReceiver, EVENTS } from '../../support/receiver.ts';

export const seen: { body: unknown; raw: string; headers: unknown }[] = [];
/** Lets a test change the handler's behaviour. */
export const handler: {
  /** Runs at the start of the handler, and can block it. */
  first: () => Promise<void>;
  failing: ((attempt: number) => unknown) | undefined;
} = { first: async () => {}, failing: undefined };
const note: Handler<never> = async (event, work) => {
  seen.push({ body: event.body, raw: Buffer.from(event.rawBody).toString('base64'), headers: event.headers });
  await handler.first();
  const error = handler.failing?.(work.attempt);
  if (error !== undefined) throw error;
  work.emit('noted', { id: event.id });
};

const plain = { header: 'x-signature', id: '$.id', type: '$.type', redelivers: true } as const;
const sources = defineSources({
  queued: { provider: hmac({ ...plain, headers: ['x-shop'] }), on: { note }, process: 'queued' },
  inline: { provider: hmac(plain), on: { note } },
  batch: { provider: hmac({ ...plain, batch: '$' }), on: { note } },
  dropping: { provider: hmac(plain), on: { note }, process: 'queued', olderThanWindow: 'drop' },
  timed: { provider: hmac({ ...plain, eventTime: { from: '$.at', unit: 's' } }), on: { note }, process: 'queued' },
});
const secrets = {
  queued: ['test-secret-1'],
  inline: ['test-secret-1'],
  batch: ['test-secret-1'],
  timed: ['test-secret-1'],
  dropping: ['test-secret-1'],
};

export const make = async (fail?: typeof handler.failing) => {
  seen.length = 0;
  handler.failing = fail;
  handler.first = async () => {};
  return createReceiver(sources, secrets);
};
type TestReceiver = Awaited<ReturnType<typeof make>>;
export const event = (id: string, more: object = {}): string => JSON.stringify({ id, type: 'note', ...more });
export const send = (receiver: TestReceiver, body = event('e1'), headers = {}) =>
  receiver.sendSigned('queued', { body, headers });
export const lastOutcome = ({ outcomes }: TestReceiver) => outcomes.at(-1);
export const waitOf = (receiver: TestReceiver): number =>
  ((receiver.queues.messages(EVENTS)[0]?.visibleAt ?? 0) - receiver.clock.now()) / 1000;
export const boom = () => new Error('boom');

export const inline = (text: string) => ({ kind: 'inline', bytes: Buffer.from(text) }) as const;

/** Puts an envelope of source `queued` into the events queue. */
export function putEnvelope(receiver: TestReceiver, changes: Partial<Envelope> = {}): void {
  receiver.queues.put(
    EVENTS,
    encodeEnvelope({
      source: 'queued',
      eventId: 'e1',
      types: ['note'],
      receivedAt: receiver.clock.now(),
      headers: {},
      body: { kind: 'inline', bytes: Buffer.from(event('e1')) },
      ...changes,
    }),
  );
}
