import { describe, expect, it } from 'vitest';
import { type AsyncInput, asyncScheme, github, hmac, standardWebhooks, stripe } from '../../../../lambda/oncehook.ts';
import { event, SHOP } from '../../../support/flows/a-receiver.ts';
import { makeTenantReceiver } from './a-tenant-receiver.ts';

describe('the result of findTenant', () => {
  const SHARED = [expect.stringContaining('the same secret for two tenants')];

  it("causes a warning if a lookup that ignores case returns the URL's name as the ID", async () => {
    const { store, deliver, receiver, handled } = await makeTenantReceiver();
    store.find = (name) => ({ id: name, secrets: ['secret-of-acme'] });

    for (const name of ['acme', 'ACME']) await deliver(name);

    expect([handled, receiver.warnings]).toEqual([['e1', 'e1'], SHARED]);
    expect(receiver.logged).toEqual([{ source: 'shop/ACME', otherTenant: 'acme' }]);
  });

  it('causes one warning for each lookup if two tenants share any secret', async () => {
    const { shops, deliver, receiver } = await makeTenantReceiver();
    shops.set('zeta', { id: 't2', secrets: ['secret-of-zeta', 'secret-of-acme'] });

    for (const name of ['acme', 'zeta', 'acme', 'zeta']) await deliver(name);

    expect(receiver.warnings).toEqual(SHARED);
  });

  it('causes no warning for the spellings and rotations of one tenant, or for empty secrets', async () => {
    const { shops, deliver, receiver } = await makeTenantReceiver();
    shops.set('zeta', { id: 't2', secrets: ['secret-of-zeta', ''] });
    await deliver('acme');
    shops.set('acme', { id: 't1', secrets: ['next', 'secret-of-acme', ''] });

    for (const name of ['ACME', 'zeta']) await deliver(name);

    expect(receiver.warnings).toEqual([]);
  });

  it.each(['undefined', 'null', 'NaN'])('causes a warning if a missing value became the text %s', async (text) => {
    const { shops, deliver, receiver } = await makeTenantReceiver();
    shops.set('acme', { id: text, secrets: ['secret-of-acme'] });
    shops.set('zeta', { id: 't2', secrets: ['secret-of-zeta', text] });

    for (const name of ['acme', 'zeta']) await deliver(name);

    expect(receiver.warnings).toEqual([expect.stringContaining('an id'), expect.stringContaining('a secret')]);
  });

  it.each([
    [10, []],
    [11, [expect.stringContaining('more than 10 secrets')]],
  ])('accepts the last of %i secrets, with a warning for more than 10', async (length, warnings) => {
    const { shops, statusOf, receiver } = await makeTenantReceiver();
    shops.set('acme', { id: 't1', secrets: Array.from({ length }, (_, index) => `secret-${index + 1}`) });

    expect([await statusOf('acme', `secret-${length}`), receiver.warnings]).toEqual([200, warnings]);
  });

  it('does not let anyone sign with the text of a missing secret', async () => {
    const { shops, statusOf } = await makeTenantReceiver();
    shops.set('acme', { id: 't1', secrets: ['secret-of-acme', 'undefined'] });
    shops.set('zeta', { id: 't2', secrets: 'null' });

    const forged = [await statusOf('acme', 'undefined'), await statusOf('zeta', 'null')];

    expect([forged, await statusOf('acme')]).toEqual([[401, 401], 200]);
  });
});

describe("a tenant's pasted secret", () => {
  const SECRET = 'whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw';

  it.each([
    [`${SECRET}\n`, 'has leading or trailing whitespace', github()],
    [`"${SECRET}"`, 'has surrounding quotes', github()],
    [`\u200B${SECRET}`, 'has invisible characters', github()],
    [SECRET.replace('9', '\n9'), 'contains a line break', github()],
    [`WEBHOOK_SECRET=${SECRET}`, 'looks like a variable assignment', github()],
    [`${SECRET} # live`, 'seems to end with a comment', github()],
    [`${SECRET.slice(0, 20)}••••`, 'looks masked', github()],
    [`${SECRET}\r\n`, 'has leading or trailing whitespace', standardWebhooks()],
    [`v1,${SECRET}`, 'starts with "v1,"', standardWebhooks()],
    [SECRET.replace('whsec_', 'sk_live_'), 'has the wrong format', stripe()],
  ])('is described in the log if %j rejects a delivery', async (pasted, mistake, provider) => {
    const { shops, statusOf, receiver } = await makeTenantReceiver({ provider });
    shops.set('acme', { id: 't1', secrets: [pasted] });

    expect(await statusOf('acme', SECRET)).toBe(401);

    expect(receiver.warnings).toEqual([expect.stringContaining(mistake)]);
    expect(receiver.logged).toEqual([{ source: 'shop/t1', secretIndex: 0 }]);
    expect(String(receiver.warnings)).not.toContain('MfKQ');
  });

  it('works without a warning if it really has such a character', async () => {
    const { shops, statusOf, receiver } = await makeTenantReceiver();
    shops.set('acme', { id: 't1', secrets: `"${SECRET}" \n` });

    expect([await statusOf('acme', `"${SECRET}" \n`), receiver.warnings]).toEqual([200, []]);
  });

  it('causes no warning if it looks right, and another secret signed the delivery', async () => {
    const { shops, statusOf, receiver } = await makeTenantReceiver();
    shops.set('acme', { id: 't1', secrets: SECRET });

    expect([await statusOf('acme', 'another'), receiver.warnings]).toEqual([401, []]);
  });
});

describe("a tenant's custom verifier", () => {
  const VERIFIED = { kind: 'verified', secretIndex: 0 } as const;
  const REJECTED = { kind: 'rejected', reason: 'malformed_signature' } as const;
  type Verify = (input: Omit<AsyncInput, 'signal'>) => typeof VERIFIED | typeof REJECTED;

  const checkToken: Verify = ({ request, secrets }) =>
    secrets.includes(request.headers['token'] ?? '') ? VERIFIED : REJECTED;

  it('causes no warning if it separates the tenants by their URL, as the audience of a token', async () => {
    const publicUrl = 'https://hooks.example/shop';
    const scheme = asyncScheme({
      signsUrl: true,
      verify: async ({ request }) => (request.headers['audience'] === request.url ? VERIFIED : REJECTED),
    });
    const { store, receiver } = await makeTenantReceiver({ provider: { ...hmac(SHOP), scheme }, publicUrl });
    store.find = (id) => ({ id, secrets: 'push@project.example' });
    const send = async (name: string, audience: string) =>
      (await receiver.send(`shop/${name}`, { body: event('e1'), headers: { audience: `${publicUrl}/${audience}` } }))
        .statusCode;

    expect([await send('ada', 'ada'), await send('bob', 'bob'), await send('bob', 'ada')]).toEqual([200, 200, 401]);
    expect(receiver.warnings).toEqual([]);
  });

  it('is told to set signsUrl if it has publicUrl without it', async () => {
    const provider = { ...hmac(SHOP), scheme: asyncScheme({ verify: async () => VERIFIED }) };

    await expect(makeTenantReceiver({ provider, publicUrl: 'https://hooks.example/shop' })).rejects.toThrow(
      'set signsUrl: true',
    );
  });

  describe.each([
    ['asynchronous', (verify: Verify) => asyncScheme({ verify: async (input) => verify(input) })],
    [
      'synchronous',
      (verify: Verify) => ({ kind: 'code', requires: [], secret: hmac(SHOP).scheme.secret, verify }) as const,
    ],
  ])('that is %s', (_, toScheme) => {
    async function start(verify: Verify) {
      const made = await makeTenantReceiver({ provider: { ...hmac(SHOP), scheme: toScheme(verify) } });
      const send = async (token: string) =>
        (await made.receiver.send('shop/acme', { body: event('e1'), headers: { token } })).statusCode;
      return { ...made, send };
    }

    it.each<[string, Verify, number, number]>([
      ['accepts without reading the secrets', () => VERIFIED, 200, 1],
      ['rejects without reading them', () => REJECTED, 401, 0],
      ['reads them', checkToken, 200, 0],
    ])('causes a warning once, or none, if it %s', async (_case, verify, status, warnings) => {
      const { send, receiver } = await start(verify);

      expect([await send('secret-of-acme'), await send('secret-of-acme')]).toEqual([status, status]);

      expect(receiver.warnings).toEqual(Array(warnings).fill(expect.stringContaining('without reading `secrets`')));
    });

    it('gets a new secret within five seconds, whatever reason it rejects with', async () => {
      const { send, shops, receiver } = await start(checkToken);
      await send('secret-of-acme');
      shops.set('acme', { id: 't1', secrets: ['next'] });
      receiver.clock.advance(5000);

      expect(await send('next')).toBe(200);
    });
  });
});
