import { afterEach, describe, expect, it } from 'vitest';
import { MEMORY_HEADER } from '../../functions/memory.ts';
import { type RuntimeApi, startRuntimeApi } from '../../functions/runtime-api.ts';

const TOKEN = 'the session token of the instance';

let api: RuntimeApi | undefined;
afterEach(async () => {
  await api?.close();
});

/** Starts a Runtime API, and returns the events that it reports and a helper for sending requests. */
async function start() {
  const told: string[] = [];
  const started = await startRuntimeApi(TOKEN, {
    onReady: () => void told.push('ready'),
    onResponse: (requestId, payload, memoryMb) => void told.push(`${requestId} ${payload} ${memoryMb} MB`),
    onError: (requestId) => void told.push(`${requestId} failed`),
    onInitError: () => void told.push('not loaded'),
  });
  api = started;
  const ask = (path: string, init: RequestInit = {}) =>
    fetch(`http://${started.address}/2018-06-01/runtime/${path}`, init);
  return { told, ask, deliver: started.deliver };
}

const INVOCATION = {
  requestId: 'r1',
  functionArn: 'arn',
  deadlineMs: 0,
  payload: '{"a":"delivery"}',
  trace: undefined,
};

describe('the Runtime API of an instance', () => {
  it.each([
    ['no token', {}],
    ['another token', { authorization: 'a guess' }],
  ])('returns 403 and reports nothing for requests with %s', async (_case, headers) => {
    const { told, ask } = await start();

    const answers = await Promise.all([
      ask('invocation/next', { headers }),
      ask('invocation/r1/response', { method: 'POST', headers, body: '{"statusCode":200}' }),
      ask('invocation/r1/error', { method: 'POST', headers, body: '{}' }),
      ask('init/error', { method: 'POST', headers, body: '{}' }),
    ]);

    expect(answers.map(({ status }) => status)).toEqual([403, 403, 403, 403]);
    expect(told).toEqual([]);
  });

  it('reports the memory use that is sent with a result', async () => {
    const { told, ask } = await start();
    const headers = { authorization: TOKEN, [MEMORY_HEADER]: String(144 * 2 ** 20) };

    await ask('invocation/r1/response', { method: 'POST', headers, body: '{}' });

    expect(told).toEqual(['r1 {} 144 MB']);
  });

  it('returns 409 for a second concurrent request for the next invocation', async () => {
    const { told, ask, deliver } = await start();
    const headers = { authorization: TOKEN };
    const next = ask('invocation/next', { headers });
    await expect.poll(() => told).toEqual(['ready']);

    const second = await ask('invocation/next', { headers });
    deliver(INVOCATION);

    expect(second.status).toBe(409);
    expect(await (await next).text()).toBe(INVOCATION.payload);
    expect(told).toEqual(['ready']);
  });
});
