import { expect, it } from 'vitest';
import { recordInvocation, withInvocation } from '../../../../cli/base/invocation.ts';
import { createApp } from '../../../../cli/console/server/app.ts';
import { anOutage } from '../../../support/history/an-outage.ts';

async function aConsole({ canWrite = true, isOff = false } = {}) {
  const stack = await anOutage({ isOff });
  await stack.fail(['e1', 'e2']);
  const connect = async () => ({ deployment: stack.deployment, monitoring: undefined as never });
  const app = createApp(
    { name: 'Shop', connect, canWrite, operator: 'ada', clock: stack.clock, emulator: undefined },
    't',
  );
  async function call(path: string, body?: object) {
    const headers = { host: 'localhost', origin: 'http://localhost' };
    const response = await app.request(`/t/api/${path}`, {
      headers,
      ...(body && { method: 'POST', body: JSON.stringify(body) }),
    });
    return { status: response.status, body: await (response.ok ? response.json() : response.text()) };
  }
  return { ...stack, call };
}

const WHO = { by: 'ada', reason: 'poison' };

it('the console lists the waiting events, parks one and retries the other', async () => {
  const { call, route, drain, applied } = await aConsole();
  route.error = undefined;

  const waiting = await call('waiting-events?source=app');
  await call('park', { keys: ['app#e1'], ...WHO });
  const retried = await call('retry', { keys: ['app#e1', 'app#e2', 'app#e3', 'nonsense'] });
  await drain();

  expect(waiting.body).toMatchObject({ events: [{ key: 'app#e1' }, { key: 'app#e2' }], isTruncated: false });
  expect(retried.body).toMatchObject([{ ok: false }, { ok: true }, { message: 'not found' }, { message: 'not found' }]);
  expect(await applied()).toEqual({ e2: 1 });
});

it("the console suggests commands that keep its stack and the page's filters", async () => {
  const { call } = await aConsole();
  const commandsOf = (query: string) =>
    withInvocation(async () => {
      recordInvocation({ stack: 'Shop' });
      return Object((await call(`waiting-events?status=failed${query}`)).body).commands;
    });

  expect((await commandsOf('')).park).toBe('npx oncehook events park --all --reason TEXT --stack Shop');
  expect((await commandsOf('&source=app&type=invoice.*&to=2026-12-01T07:44Z')).retry).toBe(
    "npx oncehook events retry --source app --type 'invoice.*' --to 2026-12-01T07:44:59.999Z --stack Shop",
  );
});

it('the console shows who paused processing and why until it is resumed, and how long attempts may still run', async () => {
  const { call } = await aConsole();

  expect((await call('pause', WHO)).body).toEqual({ runningMs: 140_000 });
  expect((await call('pause')).body).toMatchObject({ isPaused: true, note: WHO });
  await call('resume', {});
  expect((await call('pause')).body).toEqual({
    isPaused: false,
    topics: [],
    unheld: expect.stringContaining('inline'),
  });
});

it.each([
  ['when read-only', { canWrite: false }, 'pause', WHO, 403],
  ['without a reason', {}, 'pause', { ...WHO, reason: ' ' }, 400],
  ['without history', { isOff: true }, 'park', { keys: ['app#e1'], ...WHO }, 422],
])('the console rejects a pause or park request %s, and changes nothing', async (_, options, path, body, status) => {
  const { call, mapping, row } = await aConsole(options);

  expect((await call(path, body)).status).toBe(status);
  expect([mapping.state, (await row('e1')).status]).toEqual(['Enabled', 'failed']);
});
