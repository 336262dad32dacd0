import { expect, it } from 'vitest';
import { isAllowedAddress } from '../../../../lambda/extensions/forward/destination.ts';
import { forward } from '../../../../lambda/extensions/forward/forward.ts';
import {
  defineSources,
  discord,
  gocardless,
  linear,
  mailgun,
  paypal,
  slack,
  stripe,
} from '../../../../lambda/oncehook.ts';
import { attempt } from '../../../../lambda/testing.ts';

// These tests only classify text. None of them opens a connection.
const ROUTE = 'https://app.example.com/hook';
const handle = forward(ROUTE, { secret: 'app' });

it.each<[unknown, object, string]>([
  [undefined, {}, 'pass a function'],
  ['app.example.com:443/hunter2', {}, 'absolute https:// URL'],
  ['http://app.example.com/hunter2', {}, 'https:// for a public host'],
  ['https://jo:hunter2@app.example.com', {}, 'without credentials'],
  ['https://app.internal', {}, 'allowPrivateNetwork'],
  ['https://0xa000001', {}, 'allowPrivateNetwork'],
  ['https://192.0.2.1', { allowPrivateNetwork: true }, 'reserved address'],
  [ROUTE, { secret: undefined }, 'needs secret'],
  [ROUTE, { secret: 'whsec_hunter2' }, "not the secret's value"],
  [ROUTE, { headers: { a: 'hunter2\r\nb: c' } }, 'one line'],
  [ROUTE, { headers: { a: undefined } }, 'one line'],
  [ROUTE, { headers: new Headers({ a: 'b' }) }, 'an object of header names'],
  [ROUTE, { timeoutSeconds: 901 }, 'from 1 to 900'],
  [ROUTE, { timeout: 1 }, 'does not support the option'],
])('forward(%s, %j) is rejected without quoting a secret', (url, options, message) => {
  const create = () => forward(url as string, { secret: 'app', ...options });

  expect(create).toThrow(message);
  expect(create).not.toThrow('hunter2');
});

it.each<[string, object]>([
  ["several events. Set signature: 'standard-webhooks'", { provider: gocardless() }],
  ['private key', { provider: discord() }],
  ['can only verify', { provider: paypal() }],
  ['inside the body', { provider: linear() }],
  ['inside the body', { provider: mailgun() }],
  [
    'Remove `serialize`',
    { on: { a: { handle, serialize: () => 'a', order: { resource: () => 'a', sequence: () => 1 } } } },
  ],
  ["Remove onFailure: 'ask-provider'", { onFailure: 'ask-provider' }],
  ["Remove process: 'inline'", { process: 'inline' }],
  ...['X-Slack-Signature', 'x-slack-request-timestamp', 'Idempotency-Key'].map((name): [string, object] => [
    `controls the header ${name.toLowerCase()}`,
    { provider: slack(), on: { a: forward(ROUTE, { secret: 'app', headers: { [name]: 'a' } }) } },
  ]),
])('defineSources rejects an invalid forwarding source with an error that contains "%s"', (message, source) => {
  expect(() => defineSources({ shop: { provider: stripe(), on: { a: handle }, ...source } })).toThrow(message);
});

it('a handler that calls forward fails permanently', async () => {
  const { outcome, error } = await attempt((event, work) => handle(event, work), { body: {} });

  expect([outcome, String(error)]).toEqual(['permanent', expect.stringContaining('Register it')]);
});

it.each([
  ['isEncrypted', ['172.32.0.0', '2600::1']],
  ['allowPrivateNetwork', ['10.0.0.1', '172.31.255.255', '192.168.0.1', '100.64.0.1', 'fd12::1']],
  ['isLocal', ['127.0.0.1', '::1']],
  ['nothing', ['169.254.0.1', 'fd00:ec2::1', 'fe80::1%eth0', '0.0.0.0', '::ffff:7f00:1', 'text']],
])('the address check needs this setting (%s) to allow the addresses %j', (needed, addresses) => {
  const none = { isEncrypted: false, allowPrivateNetwork: false, isLocal: false };
  for (const address of addresses) {
    const allowing = Object.keys(none).filter((name) => isAllowedAddress(address, { ...none, [name]: true }));

    expect(allowing.join() || 'nothing', address).toBe(needed);
  }
});
