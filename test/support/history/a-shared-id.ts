import { encodeEnvelope } from '../../../lambda/core/queue/envelope-codec.ts';
import { toIso } from '../../../lambda/core/time.ts';
import { defineSources, type Handler, hmac, Permanent } from '../../../lambda/oncehook.ts';
import { SHOP } from '../flows/a-receiver.ts';
import { aKeeper } from './a-keeper.ts';

export const broken: Handler = () => Promise.reject(new Permanent('no such plan'));
export const down: Handler = () => Promise.reject(new Error('down'));

export const DATED = { ...SHOP, eventTime: { from: '$.at', unit: 'iso8601' } } as const;

const tags = ({ body }: { body: unknown }) => [Object(body).customer];

/** A shop that gives every event the ID `e1`. A key such as `Paid` nearly matches `paid`, which is parked without a claim. */
export async function aSharedId() {
  const k = await aKeeper();
  /** The numbers of the events that `ok` has handled. */
  const seen: unknown[] = [];
  const ok: Handler = async ({ body }) => void seen.push(Object(body).n);
  /** Adds an event that SQS has moved to the DLQ, so that nothing says whether it made a claim. */
  function moveBodyToDlq(text: string): void {
    const body = { kind: 'inline', bytes: Buffer.from(text) } as const;
    const event = { source: 'shop', eventId: 'e1', types: ['paid'], receivedAt: k.clock.now(), headers: {} } as const;
    k.queues.put(k.dlqs.events, encodeEnvelope({ ...event, occurredAt: undefined, body }));
  }
  return {
    ...k,
    seen,
    ok,
    at: toIso(k.clock.now()),
    handle: (on: Record<string, Handler>, options: object = SHOP) =>
      k.deploySources(defineSources({ shop: { provider: hmac(options as never), on, tags } })),
    send: (n: number, more: object = {}, type = 'paid') =>
      k.deliver('e1', type, { n, ...more }).then(() => k.workAll()),
    moveBodyToDlq,
    moveToDlq: (n: number) => moveBodyToDlq(JSON.stringify({ id: 'e1', type: 'paid', n })),
    parked: () => k.json('dlq list'),
    /** Redrives everything, and lets the worker finish. */
    async redrive(flags = '') {
      const result = await k.run(`dlq redrive --all --yes ${flags}`.trim());
      await k.pass(2);
      return result;
    },
  };
}
