import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { readDefaultSecretValues, readSecretValues } from '../../../services/secrets/read-secret-values.ts';
import { createSecretStore } from '../../../services/secrets/secret-store.ts';
import { seedUserSecrets } from '../../../services/secrets/user-secrets.ts';
import { generateSecretString } from '../../../stack/template/generate-secret-string.ts';

const ARN = 'arn:aws:secretsmanager:us-east-1:000000000000:secret:';

const seed = (
  store: ReturnType<typeof createSecretStore>,
  asked: Readonly<Record<string, string>>,
  values: Readonly<Record<string, string>> = {},
) =>
  seedUserSecrets(store, {
    made: [{ logicalId: 'Key', name: 'Shop-Key', arn: `${ARN}Shop-Key-local1`, makeValue: () => 'generated' }],
    asked,
    roles: [
      {
        functionKey: 'receive',
        functionName: 'receive',
        roleName: 'role',
        logGroup: 'logs',
        policies: [{ name: 'P', document: { Statement: [{ Resource: `${ARN}mail-??????` }] } }],
      },
    ],
    values,
  });

const currentOf = (store: ReturnType<typeof createSecretStore>, id: string) => store.find(id)?.versions[0]?.value;

describe('the secrets that handlers use', () => {
  it('keep a value that was changed at run time when the secrets are seeded again', () => {
    const store = createSecretStore();

    seed(store, {});
    store.put('Shop-Key', 'changed');
    seed(store, { key: `${ARN}Shop-Key-local1` });

    expect(currentOf(store, 'Shop-Key')).toBe('changed');
  });

  it('get their value from the local secrets if the stack imports them, and are reported as missing if there is none', () => {
    const store = createSecretStore();
    const asked = { mail: `${ARN}mail`, whole: `${ARN}whole-AbCdEf` };

    const missing = seed(store, asked, { whole: 'w' });

    expect(missing).toEqual(['mail']);
    expect(currentOf(store, `${ARN}whole-AbCdEf`)).toBe('w');
    expect(seed(store, asked, { mail: 'm' })).toEqual([]);
    expect(currentOf(store, `${ARN}mail`)).toBe('m');
    expect(currentOf(store, 'mail')).toBe('m');
  });

  it('get an ARN that matches the role’s policy', () => {
    const store = createSecretStore();

    seed(store, { mail: `${ARN}mail`, whole: `${ARN}whole-AbCdEf` });

    expect(store.find(`${ARN}mail`)?.arn).toMatch(/:secret:mail-.{6}$/);
    expect(store.find(`${ARN}whole-AbCdEf`)?.arn).toBe(`${ARN}whole-AbCdEf`);
  });

  it('skip empty placeholders in the default file, and only warn if it is malformed', () => {
    const folder = mkdtempSync(join(tmpdir(), 'oncehook-test-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const file = join(folder, 'secrets.json');
    const warnings: string[] = [];
    const read = () => readDefaultSecretValues((text) => warnings.push(text), file);

    expect([read(), warnings]).toEqual([undefined, []]);
    writeFileSync(file, '{"mail": "k1", "app": ""}');
    expect([read(), readSecretValues(file)]).toEqual([{ mail: 'k1' }, { mail: 'k1', app: '' }]);
    writeFileSync(file, '{"mail": hush}');
    expect([read(), warnings]).toEqual([undefined, [expect.stringMatching(/^(?!.*hush).* cannot be read/)]]);
  });

  it('are read from a file whose contents never appear in errors', () => {
    const folder = mkdtempSync(join(tmpdir(), 'oncehook-test-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const file = join(folder, 'secrets.json');

    writeFileSync(file, '{"mail": "k1", "db": {"user": "me"}}');
    expect(readSecretValues(file)).toEqual({ mail: 'k1', db: '{"user":"me"}' });
    writeFileSync(file, '{"pin": 12345678901234567890, "hex": 12e345, "db": {"key": 1.10}}');
    expect(readSecretValues(file)).toEqual({ pin: '12345678901234567890', hex: '12e345', db: '{"key":1.10}' });
    writeFileSync(file, '{"mail": hush}');
    expect(() => readSecretValues(file)).toThrow(/^(?!.*hush).* cannot be read/);
  });
});

describe('a generated secret', () => {
  it('has 32 characters from every character class, unless the template says otherwise', () => {
    expect(generateSecretString({})).toMatch(/^(?=.*[a-z])(?=.*[A-Z])(?=.*\d)(?=.*[^A-Za-z\d])\S{32}$/);
    expect(
      generateSecretString({
        PasswordLength: 200,
        ExcludePunctuation: true,
        ExcludeUppercase: true,
        ExcludeNumbers: true,
        ExcludeCharacters: 'abc',
      }),
    ).toMatch(/^[d-z]{200}$/);
  });

  it('is inserted into SecretStringTemplate under GenerateStringKey', () => {
    const value = generateSecretString({ SecretStringTemplate: '{"user":"shop"}', GenerateStringKey: 'password' });

    expect(JSON.parse(value)).toEqual({ user: 'shop', password: expect.stringMatching(/^.{32}$/) });
  });
});
