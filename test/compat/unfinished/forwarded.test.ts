/** Finishes forwarded events whose first request failed. */
import { describe, expect, it, onTestFinished } from 'vitest';
import { hours, type OrderRule } from '../../../lambda/oncehook.ts';
import { SHOP } from '../../support/flows/a-receiver.ts';
import { type Application, twoReleases } from '../../support/releases/two-releases.ts';
import { type Respond, startRoute } from '../../support/route-server.ts';
import { storedStates } from './stored-states.ts';

const { shapes, open } = storedStates('forwarded');
const order: OrderRule = { resource: () => 'sub_1', sequence: ({ id }) => id };

async function aRoute(respond?: Respond) {
  const route = await startRoute(respond);
  onTestFinished(route.close);
  const application: Application = {
    sources: ({ defineSources, forward, hmac }) =>
      defineSources({
        app: { provider: hmac(SHOP), on: { paid: { handle: forward(route.url, { secret: 'app' }), order } } },
      }),
  };
  return { ...route, application };
}

async function aReceiver() {
  const { requests, application } = await aRoute();
  return { ...(await twoReleases(application)), requests };
}

describe.each(shapes)('an ordered event in the shape %s', (shape) => {
  it.each<[string, Respond | undefined]>([
    ['was answered with 500', (response) => response.writeHead(500).end()],
    ['was rolled back', (response) => response.writeHead(500, { 'oncehook-rollback': 'writes' }).end()],
    ['could not connect', undefined],
  ])('that %s is sent again with the same key, and supersedes an older event', async (state, respond) => {
    const h = await open([shape, state], aReceiver, async ({ on }, runtime) => {
      const { application, close, requests } = await aRoute(respond);
      if (respond === undefined) await close();
      const release = on(runtime, application);
      await release.deliver('app', { id: '5', type: 'paid' }).then(release.work);
      return requests[0]?.headers['idempotency-key'];
    });

    await h.current.pass(hours(1));
    await h.current.deliver('app', { id: '4', type: 'paid' }).then(h.current.work);

    expect(h.requests).toMatchObject([{ headers: { 'idempotency-key': h.observed ?? expect.any(String) } }]);
    expect(await h.json('events list')).toMatchObject([{ status: 'superseded' }, { status: 'processed' }]);
    const [, fields = ''] = h.requests[0]?.headers['oncehook-forward']?.split('.') ?? [];
    expect(Buffer.from(fields, 'base64url').includes('followsRollback')).toBe(state === 'was rolled back');
  });
});
