import { createPublicKey, generateKeyPairSync, type KeyObject } from 'node:crypto';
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
  ])('stores %s', async (_title, provider, stdin, expected) => {
    const { run, stored } = anOperatorOf(provider);

    const { code, noted } = await run(['set', ...flags], stdin);

    expect([code, stored()]).toEqual([0, [expected]]);
    expect(noted).not.toContain('warning');
  });

  it.each([
    ['without its last line', custom, PEM.replace(/\n.*$/, ''), 'not complete'],
    ['with text after it', custom, `${PEM}\nmore`, 'text outside'],
    ['with text before it', custom, `Live key\n${PEM}`, 'text outside'],
    ['without its first line', custom, PEM.replace(/.*\n/, ''), 'not complete'],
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

describe.each(['set', 'add'])('secret %s with a pasted key', (command) => {
  const RSA = generateKeyPairSync('rsa', { modulusLength: 2048 });
  const pem = pemOf(RSA.publicKey);
  const escaped = pem.replaceAll('\n', '\\n');

  it.each([
    ['with \\n for each line break', `${escaped}\n`],
    ['with \\r\\n for each line break', pem.replaceAll('\n', '\\r\\n')],
    ['that was escaped twice', pem.replaceAll('\n', '\\\\n')],
    ['with a space for each line break', pem.replaceAll('\n', ' ')],
    ['without line breaks', pem.replaceAll('\n', '')],
    ['as a JSON string', JSON.stringify(`${pem}\n`).replaceAll('/', '\\/').replaceAll('A', '\\u0041')],
    ['as a JSON property', `  "publicKey": "${escaped}",`],
    ['as a line of a .env file', `export WISE_KEY="${escaped}"`],
    ['as several lines of a .env file', `WISE_KEY='${pem}'`],
    ['as a YAML block', `key: |-\n  ${pem.replaceAll('\n', '\n  ')}`],
    ['in typographic quotes', `“${pem}”`],
    ['with invisible characters', `\u200B${pem.replaceAll(' ', '\u00A0')}`],
  ])('stores the key if it is pasted %s', async (_title, stdin) => {
    const { run, stored } = anOperatorOf(custom);

    const { code, noted } = await run([command], stdin);

    expect([code, noted]).toEqual([0, expect.not.stringContaining('warning')]);
    expect(stored().map((secret) => createPublicKey(secret).equals(RSA.publicKey))).toEqual([true]);
  });

  it.each([
    ['is cut off', escaped.slice(0, 200)],
    ['lacks a line', escaped.replace(/\\n[^\\]+/, '')],
    ['is a variable with a comment', `WISE_KEY="${escaped}" # live`],
    ['has lost its backslashes', pem.replaceAll('\n', 'n')],
    ['has typographic dashes', escaped.replaceAll('--', '—')],
    ['is private and damaged', String(RSA.privateKey.export({ format: 'pem', type: 'pkcs8' })).replace(/\n.*/, '')],
  ])('keeps the working key if the new one %s', async (_title, stdin) => {
    const { run, stored } = anOperatorOf(custom);
    await run(['set'], PEM);

    const { code, noted } = await run([command], stdin);

    expect([code, stored()]).toEqual([1, [PEM]]);
    expect(noted).toContain('The PEM key');
  });

  it.each([
    ['a key after its ID', `key-7:${escaped}`, 'contains a PEM key with other text'],
    ['a key before its ID', `${escaped}:key-7`, 'contains a PEM key with other text'],
    ['a URL-encoded key', encodeURIComponent(pem), 'contains a PEM key with other text'],
    ['a JSON object, which a verifier may parse', JSON.stringify({ issuer: 'wise', pem }), 'is a JSON object'],
  ])('stores %s only with --verbatim, and unchanged', async (_title, stdin, cause) => {
    const { run, stored } = anOperatorOf(custom);

    expect(await run([command], stdin)).toMatchObject({ code: 1, noted: expect.stringContaining(cause) });
    expect([(await run([command, '--verbatim'], stdin)).code, stored()]).toEqual([0, [stdin]]);
  });

  it('does not change a line with --verbatim', async () => {
    const { run, stored } = anOperatorOf(custom);

    expect([(await run([command, '--verbatim'], escaped)).code, stored()]).toEqual([0, [escaped]]);
  });

  it('rejects it as a shared secret', async () => {
    const { code, noted } = await anOperatorOf(github()).run([command], escaped);

    expect([code, noted]).toEqual([1, expect.stringContaining('shared secret')]);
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
