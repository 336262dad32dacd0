/** Runs `npm run verify:aws` on MiniStack, in an account that has another stack. The tests depend on their order. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type DeployTarget, startEmulator } from '../deploy-target.ts';
import { account, inventory, prepareAccount, startVerify } from './run-command.ts';

const folder = mkdtempSync(join(tmpdir(), 'oncehook-verify-'));
const report = join(folder, 'report.md');

let place: DeployTarget;
beforeAll(async () => {
  place = await startEmulator();
});
afterAll(async () => {
  await place.close();
  rmSync(folder, { recursive: true, force: true });
});

const verify = (...flags: readonly string[]) => startVerify(place.environment, report, flags);

const checksThat = (verdict: string): readonly string[] =>
  readFileSync(report, 'utf8').match(new RegExp(`(?<=^\\| )[^|]+(?= \\| ${verdict} \\|)`, 'gm')) ?? [];

it.each([
  [[], 'Run this command in a terminal, or pass --yes.'],
  [['--yes', '--report', join(folder, 'absent/report.md')], 'The report cannot be written'],
  [['--yes'], 'This account is not bootstrapped'],
])('refuses to start with %j in an empty account', async (flags, reason) => {
  expect(await verify(...flags).ended).toEqual({ status: 1, output: expect.stringMatching(`^${reason}`) });
});

describe('in a bootstrapped account', () => {
  let before: unknown;
  beforeAll(async () => {
    before = await prepareAccount(place.environment);
  });

  it('does not delete a stack that lacks its tag', async () => {
    const result = await verify('--delete', 'Oncehook-dev').ended;

    expect(result).toEqual({ status: 1, output: expect.stringContaining('lacks the tag') });
    expect(await inventory(place.environment)).toMatchObject({
      stacks: ['CDKToolkit', 'Oncehook-dev'],
      objects: ['1.pdf'],
    });
  });

  // The check of the schedule waits for two full minutes to begin.
  it('passes every check that an emulator can pass, and leaves the account as it was', {
    timeout: 600_000,
  }, async () => {
    const { status, output } = await verify('--yes').ended;

    expect(status, output).toBe(0);
    expect(output).toMatch(/^Account: +111122223333 on MiniStack\nRegion: +eu-central-1$/m);
    expect(output).toContain('The CLI runs with only the policies for operators.');
    expect(output).toContain('Copying a payload to a readable attribute is allowed, and reveals the payload.');
    expect(output).toMatch(/^warn {2}alarm notifications: /m);
    expect(output).toContain('compressed delivery: A gzipped JSON body ');
    expect(output).not.toContain('Access denied');
    expect(checksThat('not checked')).toEqual([
      'dedup hits in CloudWatch',
      "keeper's metric",
      'dashboard queries',
      'alarm expressions',
      'dead-letter alarm',
      'transaction conflicts',
    ]);
    expect(output).toMatch(
      /transaction conflicts: Of 50 .* [1-9]\d* committed .* Of 10 .* [1-9]\d* committed .* An emulator's result proves nothing/,
    );
    expect(checksThat('pass')).toHaveLength(26);
    expect(readFileSync(report, 'utf8')).toMatch(/^# Oncehook \S+ on MiniStack, not on AWS\n/);
    expect(readFileSync(report, 'utf8')).not.toMatch(/111122223333|arn:|whsec_|:\/\/|## Errors/);
    expect(await inventory(place.environment)).toEqual(before);
  });

  it('leaves the account as it was after Ctrl-C during the deployment', async () => {
    const { ended, pressCtrlC } = verify('--yes');
    await Promise.race([account(place.environment, 'await_deployment'), ended]);

    pressCtrlC();

    expect(await ended).toEqual({ status: 130, output: expect.stringContaining('Deleted OncehookVerify-') });
    expect(checksThat('pass')).toEqual(['cleanup']);
    expect(await inventory(place.environment)).toEqual(before);
  });
});
