/** An application written against 7e2a0ef, with the patterns whose behavior changed in 0daabcc. Do not modernize it. */
import { readFileSync } from 'node:fs';
import { defineSources, type EventRule, type Handler, hmac, type JsonValue, stripe, twilio, type Work } from 'oncehook';

/** The file exists only in Lambda. */
export const ca = process.env['CA_FILE'] ? readFileSync(process.env['CA_FILE']) : undefined;

const SIGNED = { header: 'x-signature', type: '$.type', redelivers: true } as const;

const record: Handler = async (event, work) => work.emit('applied', event.type);

/** Each shop numbers its own orders. The `alsoOnce` names include the source, so they never collide between shops. */
const updated: EventRule<{ order: string; version: number; lines?: number }> = {
  order: { resource: ({ body }) => body.order, sequence: ({ body }) => body.version },
  async handle({ source, body: { order, version, lines = 1 } }, work) {
    work.alsoOnce(`${source}:${order}:${version}`);
    for (let line = 0; line < lines; line += 1) {
      work.write({ Put: { TableName: 'accounts', Item: { accountId: `${source}/${order}/${line}`, version } } });
    }
  },
};

const provider: ReturnType<typeof stripe> = stripe();
const paid: Handler<{ data: { object: { id: string } } }> = async ({ body }) => ({ id: body.data.object.id });

export const sources = defineSources({
  eu: { provider: hmac({ ...SIGNED, id: '$.id' }), on: { updated } },
  us: { provider: hmac({ ...SIGNED, id: '$.id' }), on: { updated } },
  usage: { provider: hmac({ ...SIGNED, id: 'body-hash', batch: '$.events' }), on: { used: record } },
  sms: { provider: twilio(), publicUrl: 'https://hooks.example/webhooks/sms', on: { received: record } },
  stripe: { provider, on: { 'invoice.paid': paid } },
});

/** A mock from the application's tests. */
export const emitTo = (payloads: JsonValue[]): Pick<Work, 'emit'> => ({
  emit: (_topic, payload) => void payloads.push(payload),
});
