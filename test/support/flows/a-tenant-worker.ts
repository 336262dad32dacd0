import { defineSources, type Sources } from '../../../lambda/authoring/define-sources.ts';
import type { SourceDefinition } from '../../../lambda/authoring/source.ts';
import type { HandlerOptions } from '../../../lambda/core/handler/hooks.ts';
import type { Envelope } from '../../../lambda/core/queue/envelope.ts';
import { encodeEnvelope } from '../../../lambda/core/queue/envelope-codec.ts';
import { hmac } from '../../../lambda/oncehook.ts';
import { createReceiver, EVENTS } from '../receiver.ts';

export interface Order {
  readonly order: string;
  readonly version: number;
}

type Definition = Omit<SourceDefinition<{ readonly paid: Order }>, 'provider'>;

const provider = hmac({ header: 'x-signature', id: '$.id', type: '$.type', redelivers: true });

/** The worker must never look a tenant up. */
const findTenant = (): never => {
  throw new Error('findTenant was called');
};

/** Gives a rule whose `order` has no scope one of its own, because only one source may lack it. */
function scopedAs(scope: string, definition: Definition): Definition {
  const { paid } = definition.on;
  if (typeof paid === 'function' || paid.order === undefined) return definition;
  return { ...definition, on: { paid: { ...paid, order: { scope, ...paid.order } } } };
}

/** `shop` and `market` have tenants, and `plain` has none. All three have the same definition. */
export const tenantSources = (definition: Definition, hooks?: HandlerOptions): Sources =>
  defineSources(
    {
      shop: { ...definition, provider, findTenant },
      market: { ...scopedAs('market', definition), provider, findTenant },
      plain: { ...scopedAs('plain', definition), provider },
    },
    hooks,
  );

export const envelopeOf = (
  source: string,
  eventId: string,
  receivedAt: number,
  body: Partial<Order> = {},
): Envelope => ({
  source,
  eventId,
  types: ['paid'],
  receivedAt: receivedAt as Envelope['receivedAt'],
  headers: {},
  body: { kind: 'inline', bytes: Buffer.from(JSON.stringify({ id: eventId, type: 'paid', order: 'o7', ...body })) },
});

/** A worker that is given verified events of qualified sources, such as `shop/acme`. */
export async function aTenantWorker(sources: Sources, given?: Parameters<typeof createReceiver>[4]) {
  const receiver = await createReceiver(sources, {}, undefined, undefined, given);
  const put = (source: string, eventId: string, body?: Partial<Order>): void =>
    void receiver.queues.put(EVENTS, encodeEnvelope(envelopeOf(source, eventId, receiver.clock.now(), body)));
  return {
    receiver,
    put,
    /** Queues and processes one event, and returns the kind of its outcome. */
    async run(source: string, eventId: string, body?: Partial<Order>): Promise<string | undefined> {
      const before = receiver.outcomes.length;
      put(source, eventId, body);
      await receiver.workAll();
      return receiver.outcomes[before]?.kind;
    },
  };
}
