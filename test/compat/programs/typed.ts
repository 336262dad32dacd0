/** Code written against release 0daabcc. It must keep compiling, as must the older patterns in `webhooks.ts`. */
import { defineSources, github, type Handler, stripe, type Work } from 'oncehook';

interface Charge {
  id: string;
  paidAt?: Date;
}

export async function emitAll<Payload extends object>(work: Work, generic: Payload, opaque: object, charge: Charge) {
  work.emit('topic', generic);
  work.emit('topic', opaque);
  work.emit('topic', charge);
  work.emit('topic', [new Date()]);
  const stored = await work.step('charge', async () => charge);
  stored.paidAt ??= '2026-12-01T00:00:00Z';
}

const untyped: ReturnType<typeof stripe> = stripe();
const repository: ReturnType<typeof github> = github();
const push: Handler<{ ref: string }> = async ({ body }) => ({ ref: body.ref });

export const sources = defineSources({
  untyped: { provider: untyped, on: { 'invoice.paid': async ({ body }) => ({ type: body.type }) } },
  loose: { provider: stripe<{ type: string; id: string }>(), on: { any: async ({ body }) => ({ id: body.id }) } },
  // This form compiled with release 7e2a0ef.
  repository: { provider: repository, on: { push } },
});
