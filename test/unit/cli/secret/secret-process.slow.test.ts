import { readFileSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { createSecretStore, type SecretStore } from '../../../../packages/local/services/secrets/secret-store.ts';
import { type SecretsServer, startSecretsServer } from '../../../../packages/local/services/secrets/secrets-server.ts';
import { type CliRun, runCli } from '../../../support/cli/cli-process.ts';
import { createStateFile, type StateFile } from '../state-file.ts';

const ARN = 'arn:aws:secretsmanager:us-east-1:000000000000:secret:signing-local1';
const FIRST = 'whsec_first_abcdefghijklmnopqrstuvwxyz';
const SECOND = 'whsec_second_abcdefghijklmnopqrstuvwxyz';

let store: SecretStore;
let server: SecretsServer;
let state: StateFile;
beforeEach(async () => {
  store = createSecretStore();
  store.create('signing', ARN);
  server = await startSecretsServer(store, 'LOCAL1');
  state = createStateFile({ secretsManagerUrl: server.url, signingSecretId: ARN });
});
afterEach(async () => {
  state.remove();
  await server.close();
});

const secret = (args: readonly string[], stdin: string | Uint8Array = '', env: Readonly<Record<string, string>> = {}) =>
  runCli(['secret', ...args], { stdin, env: { ONCEHOOK_STATE_FILE: state.file, ...env } });
const stored = (): unknown => JSON.parse(store.find(ARN)?.versions[0]?.value ?? 'null');
const shown = ({ stdout, stderr }: CliRun): string => stdout + stderr;

describe('oncehook secret, as a process', () => {
  it('stores the first secret in an empty store, without the trailing line break', async () => {
    const run = await secret(['set', 'stripe'], `${FIRST}\n`);

    expect(run.code).toBe(0);
    expect(stored()).toEqual({ stripe: [FIRST] });
    expect(run.stderr).toBe(`Using the local emulator (${state.content.apiUrl})\n`);
    expect(shown(run)).not.toContain(FIRST.slice(0, 12));
  });

  it('rotates a secret with add, show and drop', async () => {
    await secret(['set', 'stripe'], FIRST);

    const added = await secret(['add', 'stripe'], SECOND);
    const both = stored();
    const seen = await secret(['show', 'stripe']);
    // This test serves no metrics, so the secret's use cannot be checked.
    const dropped = await secret(['drop', 'stripe', '--yes']);

    expect([added.code, seen.code, dropped.code]).toEqual([0, 0, 0]);
    expect(both).toEqual({ stripe: [SECOND, FIRST] });
    expect(stored()).toEqual({ stripe: [SECOND] });
    expect(seen.stdout).toBe(readFileSync(new URL('../../../golden/cli/secret-show.txt', import.meta.url), 'utf8'));
    expect(shown(seen)).not.toMatch(/first|second/);
  });

  it('rejects a secret passed as an argument without printing it, and stores nothing', async () => {
    const runs = [
      await secret(['set', 'stripe', FIRST], SECOND),
      await secret(['set', FIRST], SECOND),
      await secret(['add', 'stripe', `--value=${FIRST}`], SECOND),
      await secret([FIRST]),
      await secret(['drop', FIRST]),
      await secret(['show', FIRST]),
    ];

    expect(runs.map(({ code }) => code)).toEqual([1, 1, 1, 1, 1, 1]);
    expect(runs.map(shown).join('')).not.toContain(FIRST);
    expect(runs[0]?.stderr).toMatch(/^oncehook: Do not pass a secret as an argument/);
    expect(stored()).toBeNull();
  });

  it('reports that the emulator has stopped', async () => {
    await server.close();

    const run = await secret(['show', 'stripe']);

    expect(run.code).toBe(1);
    expect(run.stderr).toMatch(
      /\noncehook: The local emulator is not responding. Run npx oncehook start, with the same options as before, such as --data.\n$/,
    );
  });
});
