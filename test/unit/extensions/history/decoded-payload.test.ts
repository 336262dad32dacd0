import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { parseJson, stringifyJson } from '../../../../lambda/core/encoding/json.ts';
import {
  type AsyncSchemeOptions,
  asyncScheme,
  definePreset,
  defineSources,
  type Handler,
  Permanent,
} from '../../../../lambda/oncehook.ts';
import { runAsyncVerifier } from '../../../../lambda/receive/verify-async.ts';
import { testReceiver } from '../../../../packages/local/testing.ts';
import { createTestSystem, HISTORY_QUEUE, noise } from '../../../support/history/test-system.ts';
import { T0 } from '../../../support/manual-clock.ts';
import { createReceiver } from '../../../support/receiver.ts';

const PAID = { id: 'e1', type: 'paid', customer: 'cus_é', order: 820982911946154508n };
const seal = (payload: unknown): string => Buffer.from(stringifyJson(payload)).toString('base64');
const unseal: AsyncSchemeOptions['verify'] = async ({ request }) => ({
  kind: 'verified',
  secretIndex: 0,
  payload: parseJson(Buffer.from(Buffer.from(request.body).toString(), 'base64').toString()),
});

const sealedWith = (verify: AsyncSchemeOptions['verify']) =>
  definePreset({
    name: 'sealed',
    scheme: asyncScheme({ signs: 'inflated', verify }),
    id: [{ json: ['id'] }],
    unnamed: 'body',
    type: [[{ json: ['type'] }]],
    tags: [['customer']],
    retryHorizonHours: 1,
    redelivers: true,
  });

async function setUp(verify = unseal) {
  const state = { isBroken: false, verifications: 0 };
  const seen: { body: unknown; raw: string }[] = [];
  const paid: Handler<unknown> = async ({ body, rawBody }) => {
    if (state.isBroken) throw new Permanent('not yet');
    seen.push({ body, raw: Buffer.from(rawBody).toString() });
  };
  const provider = sealedWith((input) => {
    state.verifications += 1;
    return verify(input);
  });
  const sources = defineSources({
    sealed: { provider, on: { paid } },
    later: { provider, on: { paid }, process: 'queued' },
    list: { provider: { ...provider, batch: [] }, on: { paid }, process: 'queued' },
  });
  return { h: await createTestSystem({ sources }), sources, seen, state };
}

describe.each([
  ['a small', PAID],
  ['a large', { ...PAID, text: noise(400_000) }],
])('%s decoded payload', (_size, body) => {
  const raw = seal(body);

  it.each(['sealed', 'later'])('survives parking, redrive, replay and export from the source %s', async (source) => {
    const { h, sources, seen, state } = await setUp();
    state.isBroken = true;
    await h.send(source, { body: raw });
    await h.workAll();
    await h.workAll(HISTORY_QUEUE);
    expect(await h.json('events list --tag cus_é')).toMatchObject([{ eventId: 'e1', type: 'paid', status: 'parked' }]);
    state.isBroken = false;

    await h.run('dlq redrive --all --yes');
    await h.workAll();
    await h.run(`events replay ${source} e1 --reason test --yes`);
    await h.workAll();
    await using local = await testReceiver({ sources });
    await local.send(source, (await h.run(`events export ${source} e1 --output -`)).body);
    await local.drain();

    expect(seen).toEqual(Array(3).fill({ body, raw }));
    expect(state.verifications).toBe(1);
    expect((await h.run(`events show ${source} e1 --body`)).body).toBe(stringifyJson(body));
  });

  it('can be redriven from history after SQS has deleted its dead letter, even if the history write was delayed', async () => {
    const { h, seen, state } = await setUp();
    state.isBroken = true;
    h.setOutage(true);
    await h.send('sealed', { body: raw });
    h.setOutage(false);
    await h.workAll(HISTORY_QUEUE);
    await h.passDays(31);
    state.isBroken = false;

    expect((await h.run('dlq show e1 --body')).body).toBe(raw);
    await h.run('dlq redrive --all --yes --process-expired');
    await h.workAll();

    expect(seen).toEqual([{ body, raw }]);
  });
});

describe('a decoded payload', () => {
  it.each([2, 101])('can be a compressed batch of %i events', async (length) => {
    const { h, seen } = await setUp();
    const events = Array.from({ length }, (_, n) => ({ ...PAID, id: `e${n}` }));

    await h.send('list', { body: gzipSync(seal(events)), headers: { 'content-encoding': 'gzip' } });
    await h.workAll();

    expect(seen.map(({ body }) => body)).toEqual(events);
  });

  it('without an ID is deduplicated by its decoded content, even if the raw bodies differ', async () => {
    const { h, seen } = await setUp();

    for (const padding of ['', ' ']) await h.send('sealed', { body: padding + seal({ type: 'paid' }) });

    expect(seen).toHaveLength(1);
  });
});

describe('an asynchronous verifier', () => {
  const verified = (payload: unknown) => async () => ({ kind: 'verified', secretIndex: 0, payload });

  it.each([
    ['rejects the request', 401, async () => ({ kind: 'rejected', reason: 'signature_mismatch' })],
    ['throws', 503, () => Promise.reject(new TypeError('fetch failed for token t0k3n'))],
    ['returns nothing', 503, async () => undefined],
    ['returns true', 503, async () => true],
    ['does not await its payload', 503, verified(Promise.resolve(PAID))],
    ['returns a function as its payload', 503, verified(() => PAID)],
    ['returns an oversized payload', 413, verified('x'.repeat(4 * 1024 * 1024 - 1))],
  ])('that %s gets %i and stores nothing', async (_name, status, verify) => {
    const { h } = await setUp(verify as never);

    expect((await h.send('sealed', { body: seal(PAID) })).statusCode).toBe(status);
    expect([await h.items(), await h.stage.items('inbox'), h.queued()]).toEqual([[], [], []]);
    expect(JSON.stringify(h.rejections)).not.toContain('t0k3n');
  });

  it('that throws for a wrong secret has its error code logged, and receives the corrected secret before the cache expires', async () => {
    const badKey = Object.assign(new Error('bad key'), { code: 'ERR_BAD_KEY' });
    const { sources } = await setUp((input) => (input.secrets[0] === 'right' ? unseal(input) : Promise.reject(badKey)));
    const receiver = await createReceiver(sources, { sealed: ['wrong'] });
    await receiver.send('sealed', { body: seal(PAID) });

    receiver.secretText = '{"sealed":["right"]}';
    receiver.clock.advance(30_000);

    expect((await receiver.send('sealed', { body: seal(PAID) })).statusCode).toBe(200);
    expect(receiver.rejections).toMatchObject([{ reason: 'the verifier threw Error ERR_BAD_KEY' }]);
  });

  it('is abandoned before the function times out', async () => {
    const invocation = new AbortController();
    const request = { method: 'POST', url: '', headers: {}, body: new Uint8Array() };

    const verdict = runAsyncVerifier(() => new Promise(() => {}), {
      request,
      secrets: [],
      now: T0,
      toleranceSeconds: undefined,
      signal: invocation.signal,
    });
    invocation.abort();

    expect(await verdict).toEqual({ kind: 'key-unavailable', reason: 'the verifier timed out' });
  });
});

describe('testReceiver with an asynchronous verifier', () => {
  it('rejects an encoded payload with a hint to pass the decoded one, and applies the decoded one', async () => {
    const { sources, seen } = await setUp();
    await using local = await testReceiver({ sources });

    for (const body of [seal(PAID), { signedPayload: seal(PAID) }])
      await expect(local.send('sealed', body)).rejects.toThrow('Pass the decoded payload');
    await local.send('sealed', PAID);

    expect(seen).toMatchObject([{ body: PAID }]);
  });

  it.each(['text', 'raw'] as const)('takes an object as the decoded payload of a %s body', async (body) => {
    const seen: unknown[] = [];
    const provider = { ...sealedWith(unseal), body };
    const sources = defineSources({ sealed: { provider, on: { paid: async (event) => void seen.push(event.body) } } });
    await using local = await testReceiver({ sources });

    await local.send('sealed', PAID);

    expect(seen).toEqual([PAID]);
  });
});
