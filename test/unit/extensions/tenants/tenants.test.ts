import { createHmac } from 'node:crypto';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { DOCTOR_HEADER } from '../../../../lambda/contract.ts';
import { ECHO_HEADER } from '../../../../lambda/core/self-test.ts';
import { createLookUp } from '../../../../lambda/entry/tenants.ts';
import {
  asyncScheme,
  defineSources,
  dropbox,
  hmac,
  square,
  standardWebhooks,
  twilio,
  zoom,
} from '../../../../lambda/oncehook.ts';
import { TABLES } from '../../../support/config.ts';
import { denialOf, denied } from '../../../support/denial.ts';
import { bodyOf, event, SHOP } from '../../../support/flows/a-receiver.ts';
import { sdkError } from '../../../support/protocol.ts';
import { createReceiver } from '../../../support/receiver.ts';
import { makeTenantReceiver } from './a-tenant-receiver.ts';

describe("a delivery to a tenant's URL", () => {
  it('is stored under the returned ID, so that two tenants can send the same event ID', async () => {
    const { deliver, inboxKeys, receiver } = await makeTenantReceiver();

    const responses = [await deliver('acme'), await deliver('zeta', 'secret-of-zeta')];

    expect(responses.map(bodyOf)).toEqual(Array(2).fill({ outcome: 'processed', eventId: 'e1' }));
    expect(await inboxKeys()).toEqual(['shop/t1#e1', 'shop/t2#e1']);
    expect(receiver.secretReads()).toBe(0);
  });

  it('applies once across every spelling of the name', async () => {
    const { deliver, handled } = await makeTenantReceiver();

    for (const name of ['acme', 'ACME', 'Acme']) expect(await deliver(name)).toMatchObject({ statusCode: 200 });

    expect(handled).toEqual(['e1']);
  });

  it('takes the ID from the same lookup as the secret, when a name passes to another tenant', async () => {
    const { deliver, shops, receiver, inboxKeys } = await makeTenantReceiver();
    await deliver('acme');
    shops.set('acme', { id: 't3', secrets: ['secret-of-the-new-owner'] });
    receiver.clock.advance(5000);

    await deliver('acme', 'secret-of-the-new-owner', 'e2');

    expect(await inboxKeys()).toEqual(['shop/t1#e1', 'shop/t3#e2']);
  });

  it("queues each event of a batch as the tenant's, and the worker makes no lookup", async () => {
    const { receiver, lookups, inboxKeys } = await makeTenantReceiver({ provider: hmac({ ...SHOP, batch: '$' }) });

    await receiver.sendSigned('shop/acme', { body: `[${event('e1')},${event('e2')}]`, secret: 'secret-of-acme' });
    receiver.clock.advance(60_000);
    await receiver.workAll();

    expect(await inboxKeys()).toEqual(['shop/t1#e1', 'shop/t1#e2']);
    expect(lookups).toEqual(['acme']);
  });

  it("gives the source's id function the source and the tenant separately", async () => {
    const { deliver, inboxKeys } = await makeTenantReceiver({ id: ({ source, tenant }) => `${source}-${tenant}` });

    await deliver('acme');

    expect(await inboxKeys()).toEqual(['shop/t1#shop-t1']);
  });

  it.each(['shop', 'plain/acme', 'other/acme'])('gets 404 at /%s, without a lookup', async (path) => {
    const { receiver, lookups } = await makeTenantReceiver();

    expect(await receiver.send(path, { body: event('e1') })).toMatchObject({ statusCode: 404 });
    expect(lookups).toEqual([]);
  });
});

describe('a request that no tenant has signed', () => {
  const NO_SECRETS = [undefined, null, [], [''], [' ', undefined, null], '', [7], {}];

  it.each<[string, string, string, unknown?]>([
    ["another tenant's signature", 'zeta', 'signature_mismatch'],
    ['an unknown name', 'nobody', 'unknown_tenant'],
    ['a name of 100 characters', 'a'.repeat(100), 'unknown_tenant'],
    ...['a'.repeat(101), '', 'acme#1', 'acme/x', 'ac%6De', 'acme\n', 'äcme'].map((name): [string, string, string] => [
      `the name ${JSON.stringify(name.slice(0, 8))}`,
      name,
      'invalid_tenant_name',
    ]),
    ['a result of null', 'odd', 'unknown_tenant', null],
    ['a result of false', 'odd', 'unknown_tenant', false],
    ...NO_SECRETS.map((secrets): [string, string, string, unknown] => [
      `the secrets ${JSON.stringify(secrets)}`,
      'odd',
      'no_usable_secret',
      { id: 't9', secrets },
    ]),
  ])('gets the response of a wrong signature and writes nothing, for %s', async (_case, name, reason, result) => {
    const { deliver, receiver, shops, lookups } = await makeTenantReceiver();
    shops.set('odd', result as never);
    const wrong = await receiver.sendSigned('plain', { body: event('e1'), secret: 'wrong' });

    expect(await deliver(name)).toEqual(wrong);

    expect(receiver.rejections.at(-1)).toEqual({ kind: 'unauthenticated', reason });
    expect(lookups).toEqual(reason === 'invalid_tenant_name' ? [] : [name]);
    expect([receiver.stage.calls, receiver.queued()]).toEqual([[], []]);
  });

  it('gets 401, not 503, if no secret can be decoded', async () => {
    const { statusOf, receiver } = await makeTenantReceiver({ provider: standardWebhooks() });

    expect(await statusOf('acme', 'whsec_c3RhbmRhcmQtd2ViaG9va3MtZGVtby1rZXktMzJieXQ=')).toBe(401);
    expect(receiver.rejections).toEqual([{ kind: 'unauthenticated', reason: 'no_usable_secret' }]);
  });

  it.each([
    ['has no signature', 401, { body: '{}' }],
    ['is a PUT', 405, { body: '{}', method: 'PUT' }],
    ['is a HEAD', 200, { body: '', method: 'HEAD' }],
    ['is too large', 413, { body: 'x'.repeat(1001), headers: { 'x-dropbox-signature': '00' } }],
    ['has an unknown encoding', 415, { body: '{}', headers: { 'x-dropbox-signature': '00', 'content-encoding': 'x' } }],
    ['is an unsigned handshake', 200, { body: '', method: 'GET', event: { rawQueryString: 'challenge=c' } }],
    ["is doctor's echo", 401, { body: '{}', headers: { [ECHO_HEADER]: '1' } }],
    ["is doctor's unsigned probe", 401, { body: '{}', headers: { [DOCTOR_HEADER]: '1' } }],
  ])('makes no lookup if it %s', async (_case, statusCode, delivery) => {
    const { receiver, lookups } = await makeTenantReceiver({ provider: dropbox() });

    expect(await receiver.send('shop/nobody', delivery)).toMatchObject({ statusCode });
    expect(lookups).toEqual([]);
  });
});

describe('an unsigned URL check', () => {
  const handshake = [
    { kind: 'probe', method: 'POST', fields: ['webhook_id'] },
    { kind: 'echo-query', method: 'GET', parameter: 'challenge' },
  ] as const;

  it.each([
    ['a form', { body: 'webhook_id=7' }],
    ['a challenge', { body: '', method: 'GET', event: { rawQueryString: 'challenge=c' } }],
    ['HEAD', { body: '', method: 'HEAD' }],
  ])('with %s fails for an invalid name, and succeeds for an unknown one', async (_case, check) => {
    const { receiver, lookups } = await makeTenantReceiver({ provider: { ...hmac(SHOP), handshake } });

    const responses = [await receiver.send('shop/ada@example.test', check), await receiver.send('shop/newshop', check)];

    expect(responses).toMatchObject([{ statusCode: 401 }, { statusCode: 200 }]);
    expect([receiver.rejections, lookups]).toEqual([[{ kind: 'unauthenticated', reason: 'invalid_tenant_name' }], []]);
  });
});

describe('the result of findTenant', () => {
  it.each([
    ['a single string', 'secret-of-acme'],
    ['empty entries among good ones', [undefined, '', null, 'secret-of-acme']],
    ['a previous secret', ['the-next-secret', 'secret-of-acme']],
    ['a string set', new Set(['secret-of-acme'])],
  ])('may have %s as its secrets', async (_case, secrets) => {
    const { statusOf, shops } = await makeTenantReceiver();
    shops.set('acme', { id: 't1', secrets: secrets as never });

    expect([await statusOf('acme'), await statusOf('acme', 's')]).toEqual([200, 401]);
  });

  it.each([0, -7, 2n ** 64n, 'a'.repeat(100), '__proto__'])('may have the ID %s', async (id) => {
    const { deliver, shops, inboxKeys } = await makeTenantReceiver();
    shops.set('acme', { id, secrets: ['secret-of-acme'] });

    await deliver('acme');

    expect(await inboxKeys()).toEqual([`shop/${id}#e1`]);
  });

  it.each([[undefined], [null], [''], ['a/b'], ['a#b'], ['a'.repeat(101)], [1.5], [2 ** 53], [true], [['t1']], [{}]])(
    'gives 503 and writes nothing with the ID %j',
    async (id) => {
      const { statusOf, shops, receiver } = await makeTenantReceiver();
      shops.set('acme', { id: id as never, secrets: ['secret-of-acme'] });

      expect(await statusOf('acme')).toBe(503);

      const reason = expect.stringContaining(`findTenant returned an invalid id of type ${typeof id}.`);
      expect(receiver.rejections).toEqual([{ kind: 'key-unavailable', reason }]);
      expect([receiver.stage.calls, receiver.queued()]).toEqual([[], []]);
    },
  );
});

describe('a lookup that fails', () => {
  const error = Object.assign(new TypeError('postgres://user:hunter2@db'), { code: 'ECONNREFUSED' });
  const throwing = () => {
    throw error;
  };

  it.each([
    ['throws', throwing, 'TypeError ECONNREFUSED'],
    ['rejects', () => Promise.reject(error), 'TypeError ECONNREFUSED'],
    ['rejects with a string', () => Promise.reject('hunter2'), 'string'],
  ])("gives 503 and logs no error's message if it %s", async (_case, find, thrown) => {
    const { deliver, store, receiver, lookups } = await makeTenantReceiver();
    store.find = find;

    expect(await deliver('acme')).toMatchObject({ statusCode: 503, headers: { 'retry-after': '5' } });

    expect(receiver.rejections).toEqual([{ kind: 'key-unavailable', reason: `findTenant threw ${thrown}` }]);
    expect([lookups, receiver.stage.calls, receiver.queued()]).toEqual([['acme'], [], []]);
  });

  it('names the line that threw', async () => {
    const { receiver } = await makeTenantReceiver();
    const lookUp = createLookUp({ dynamodb: receiver.stage.client, mapStack: (stack) => stack });

    expect(await lookUp(throwing, 'acme')).toEqual({
      kind: 'unavailable',
      reason: expect.stringMatching(/^findTenant threw TypeError ECONNREFUSED at .*tenants\.test\.ts:\d+:\d+$/),
    });
  });

  it('gives 503 and aborts the signal after two seconds, if it never settles', async () => {
    const { statusOf, store, receiver } = await makeTenantReceiver();
    const signals: AbortSignal[] = [];
    store.find = (_name, { signal }) => new Promise(() => void signals.push(signal));
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());

    const status = statusOf('acme');
    await vi.advanceTimersByTimeAsync(1999);
    expect(signals.map(({ aborted }) => aborted)).toEqual([false]);
    await vi.advanceTimersByTimeAsync(1);

    expect([await status, signals.map(({ aborted }) => aborted)]).toEqual([503, [true]]);
    expect(receiver.rejections).toMatchObject([{ reason: 'findTenant timed out after two seconds' }]);
  });
});

describe("findTenant's get", () => {
  const withTable = async (TableName: string | undefined) => {
    const made = await makeTenantReceiver();
    made.store.find = async (name, { get }) => {
      const shop = await get({ TableName, Key: { accountId: name } });
      return shop && { id: shop.id, secrets: [shop.secret] };
    };
    await made.receiver.stage.put('accounts', { accountId: 'acme', id: 7, secret: 'secret-of-acme' });
    return made;
  };

  it('reads a whole item consistently, or finds none', async () => {
    const { statusOf, receiver, inboxKeys } = await withTable(TABLES.accounts);

    expect([await statusOf('acme'), await statusOf('nobody')]).toEqual([200, 401]);

    expect(receiver.stage.calls[0]?.input).toEqual({
      TableName: TABLES.accounts,
      Key: { accountId: { S: 'acme' } },
      ConsistentRead: true,
    });
    expect(await inboxKeys()).toEqual(['shop/7#e1']);
  });

  it.each([
    [undefined, 'get: TableName is missing'],
    [TABLES.accounts, `get on ${TABLES.accounts}: AccessDeniedException`],
  ])('logs why it cannot read the table %s', async (table, why) => {
    const { statusOf, receiver } = await withTable(table);
    receiver.stage.intercept(() => ({ before: sdkError('AccessDeniedException') }));

    expect(await statusOf('acme')).toBe(503);
    expect(receiver.rejections).toMatchObject([{ reason: `findTenant failed: ${why}` }]);
  });

  it('logs the action that IAM denied to its own client', async () => {
    const { statusOf, receiver, store } = await makeTenantReceiver();
    store.find = () => Promise.reject(denied('ssm:GetParameter'));

    expect(await statusOf('acme')).toBe(503);
    expect(receiver.rejections).toMatchObject([{ reason: expect.stringContaining(denialOf('ssm:GetParameter')) }]);
  });
});

describe("a tenant's provider", () => {
  it('gets the proof of a signed handshake from the secret that signed it', async () => {
    const { receiver, shops } = await makeTenantReceiver({ provider: zoom() });
    shops.set('acme', { id: 't1', secrets: ['', 'the-next-secret', 'secret-of-acme'] });
    const body = JSON.stringify({ event: 'endpoint.url_validation', payload: { plainToken: 'abc' } });

    const own = await receiver.sendSigned('shop/acme', { body, secret: 'secret-of-acme' });
    const other = await receiver.sendSigned('shop/zeta', { body, secret: 'secret-of-acme' });

    const encryptedToken = createHmac('sha256', 'secret-of-acme').update('abc').digest('hex');
    expect([bodyOf(own), other.statusCode]).toEqual([{ plainToken: 'abc', encryptedToken }, 401]);
  });

  it.each([
    ['https://x.example/shop', '', 'https://x.example/shop/ACME'],
    ['https://x.example/shop/', '', 'https://x.example/shop/ACME'],
    ['https://x.example/shop', 'a=1', 'https://x.example/shop/ACME?a=1'],
    ['https://x.example/shop?to=/b/', 'to=/b/', 'https://x.example/shop/ACME?to=/b/'],
  ])('signs %s with the query %j and the name as requested', async (publicUrl, rawQueryString, url) => {
    const json = '{"event_id":"e1","type":"note"}';
    const sign = (hash: string, text: string) => createHmac(hash, 'secret-of-acme').update(text).digest('base64');
    const deliveries = [
      { provider: square(), body: json, headers: { 'x-square-hmacsha256-signature': sign('sha256', url + json) } },
      {
        provider: twilio(),
        body: 'MessageSid=1',
        headers: { 'x-twilio-signature': sign('sha1', `${url}MessageSid1`) },
      },
    ];

    for (const { provider, ...delivery } of deliveries) {
      const { receiver } = await makeTenantReceiver({ provider, publicUrl });
      const sendTo = (name: string) => receiver.send(`shop/${name}`, { ...delivery, event: { rawQueryString } });
      expect([(await sendTo('ACME')).statusCode, (await sendTo('acme')).statusCode]).toEqual([200, 401]);
    }
  });

  it("passes an asynchronous verifier the tenant's secrets, and does not call it for an unknown name", async () => {
    const seen: (readonly string[])[] = [];
    const scheme = asyncScheme({
      async verify({ secrets }) {
        seen.push(secrets);
        return { kind: 'verified', secretIndex: 0 };
      },
    });
    const provider = { ...hmac(SHOP), scheme };
    const { receiver, shops, inboxKeys } = await makeTenantReceiver({ provider });
    shops.set('new', { id: 't3', secrets: [''] });

    for (const name of ['zeta', 'nobody', 'new']) await receiver.send(`shop/${name}`, { body: event('e1') });

    expect([seen, await inboxKeys()]).toEqual([[['secret-of-zeta']], ['shop/t2#e1']]);
  });
});

describe('at start-up, a receiver', () => {
  it('reads the signing secret for its source without tenants, and makes no lookup', async () => {
    const { receiver, lookups } = await makeTenantReceiver();

    await receiver.makeReady();

    expect([receiver.secretReads(), lookups]).toEqual([1, []]);
  });

  it('reads no signing secret if every source has tenants, and connects to DynamoDB for the lookup', async () => {
    const shop = { provider: hmac(SHOP), findTenant: () => null, on: { note: async () => {} } };
    const receiver = await createReceiver(defineSources({ shop: { ...shop, process: 'queued' } }), {});

    await receiver.makeReady();

    expect([receiver.secretReads(), receiver.stage.calls[0]?.name]).toEqual([0, 'GetItemCommand']);
  });
});
