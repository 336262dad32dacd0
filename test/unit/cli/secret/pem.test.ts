import { generateKeyPairSync, type KeyObject } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { adyen, asyncScheme, discord, github, sendgrid, twilio } from '../../../../lambda/oncehook.ts';
import { anOperatorOf } from './an-operator-of.ts';

const pemOf = (key: KeyObject): string => String(key.export({ format: 'pem', type: 'spki' })).trim();
const EC = generateKeyPairSync('ec', { namedCurve: 'prime256v1' }).publicKey;
const ED = generateKeyPairSync('ed25519').publicKey;
const PEM = pemOf(EC);
const DER = EC.export({ format: 'der', type: 'spki' }).toString('base64');

const verify = async () => ({ kind: 'verified', secretIndex: 0 }) as const;
const custom = { ...github(), scheme: asyncScheme({ verify }) };
const base64 = { ...github(), scheme: asyncScheme({ verify, secret: { encoding: 'base64', minKeyBytes: 16 } }) };

describe.each([[[]], [['--verbatim']]])('secret set with the flags %j', (flags) => {
  it.each([
    ['a PEM key', custom, `${PEM}\n`, PEM],
    ["a PEM key for a verifier that replaces Twilio's", { ...twilio(), scheme: custom.scheme }, PEM, PEM],
    ['a byte order mark and CRLF', custom, `\uFEFF${PEM}\n`.replaceAll('\n', '\r\n'), PEM],
    ['indented lines', custom, `\n${PEM}\n`.replaceAll('\n', '\n  '), PEM],
    ['a chain', custom, `${PEM}\n\n${pemOf(ED)}\n`, `${PEM}\n${pemOf(ED)}`],
    ['a PEM key of an unknown provider', undefined, PEM, PEM],
    ['a PEM key for a verifier that takes base64', base64, PEM, DER],
    ["SendGrid's key as PEM", sendgrid(), PEM, DER],
    [
      "Discord's key as PEM",
      discord(),
      pemOf(ED),
      Buffer.from(ED.export({ format: 'jwk' }).x ?? '', 'base64url').toString('hex'),
    ],
    ['a PEM key on one line, unchanged', custom, PEM.replaceAll('\n', '\\n'), PEM.replaceAll('\n', '\\n')],
  ])('stores %s', async (_title, provider, stdin, expected) => {
    const { run, stored } = anOperatorOf(provider);

    const { code, noted } = await run(['set', ...flags], stdin);

    expect([code, stored()]).toEqual([0, [expected]]);
    expect(noted).not.toContain('warning');
  });

  it.each([
    ['without its last line', custom, PEM.replace(/\n.*$/, ''), 'not complete'],
    ['with text after it', custom, `${PEM}\nmore`, 'not complete'],
    ['that lacks a line in the middle', custom, PEM.replace(/\n.*/, ''), 'damaged'],
    ['as a shared secret, with which anyone could sign', github(), PEM, 'shared secret'],
    ["as Twilio's shared secret", twilio(), PEM, 'shared secret'],
    ["as Adyen's shared secret, which is hex", adyen(), PEM, 'shared secret'],
    ['of another algorithm', discord(), PEM, 'not a valid Ed25519 public key'],
    ['with a second one, where only one fits', sendgrid(), `${PEM}\n${PEM}`, 'takes one'],
  ])('rejects a PEM key %s', async (_title, provider, stdin, message) => {
    const { run, stored } = anOperatorOf(provider);

    const { code, noted } = await run(['set', ...flags], stdin);

    expect([code, stored()]).toEqual([1, []]);
    expect(noted).toContain(message);
    expect(noted).not.toContain(DER.slice(40, 60));
  });
});

it('rejects the first line of a PEM key, which is all that the prompt reads', async () => {
  const { run, stored } = anOperatorOf(custom);

  const { code, noted } = await run(['set'], '', '-----BEGIN PUBLIC KEY-----');

  expect([code, stored()]).toEqual([1, []]);
  expect(noted).toContain('standard input');
});

it('rotates PEM keys, and shows each on one line', async () => {
  const { run, stored } = anOperatorOf(custom);
  await run(['set'], PEM);

  const again = await run(['add'], PEM.replaceAll('\n', '\r\n'));
  await run(['add'], pemOf(ED));
  const { printed } = await run(['show']);
  await run(['drop', '--yes']);

  expect(again.noted).toContain('already has this secret');
  expect(printed).toMatch(/^s: 2 secrets(\n\d +\w+ +\d+ characters, sha256 \w{8}…){2}$/);
  expect(stored()).toEqual([pemOf(ED)]);
});
