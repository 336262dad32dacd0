/** Runs `npm run verify:aws` on MiniStack, with the faults of `faults.py`. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type DeployTarget, startEmulator } from '../deploy-target.ts';
import { inventory, prepareAccount, startVerify } from './run-command.ts';

const folder = mkdtempSync(join(tmpdir(), 'oncehook-verify-'));
const [faults, report] = [join(folder, 'faults.txt'), join(folder, 'report.md')];

let place: DeployTarget;
let before: unknown;
beforeAll(async () => {
  writeFileSync(faults, '');
  place = await startEmulator(faults);
  before = await prepareAccount(place.environment);
});
afterAll(async () => {
  await place.close();
  rmSync(folder, { recursive: true, force: true });
});

function verifyWith(...planted: readonly string[]) {
  writeFileSync(faults, planted.join('\n'));
  rmSync(report, { force: true });
  return startVerify({ ...place.environment, ONCEHOOK_TEST_EFFECT_MS: '2000' }, report, ['--yes']);
}

/** Returns the report of a run that has failed and cleaned up. */
async function reportOf({ ended }: ReturnType<typeof verifyWith>, expectedStatus = 1): Promise<string> {
  const { status, output } = await ended;
  expect(status, output).toBe(expectedStatus);
  expect(await inventory(place.environment)).toEqual(before);
  const text = readFileSync(report, 'utf8');
  expect(text).not.toMatch(/111122223333|o-a1b2|\bann\b|192\.0|db8|:\/\/|arn:|whsec_|cus_7|4900/);
  return text;
}

const NO_PUT = 'deny Receive PutItem';
const DENIAL =
  /^\| Receive\w+ \| \d+ \| .*dynamodb:PutItem on resource: \[ARN of StorageInbox\w+\] because no identity-based policy/m;
const importErrorIn = (log: string) =>
  new RegExp(`^\\| ${log}\\w+ \\| \\d+ \\| TypeError: the ledger is closed .*: at index\\.mjs:1:7 \\|$`, 'm');

it('names the permission that the receive function lacks', async () => {
  expect(await reportOf(verifyWith(NO_PUT))).toMatch(DENIAL);
});

it("gives the receive function's error at import", async () => {
  expect(await reportOf(verifyWith('import Receive'))).toMatch(importErrorIn('Receive'));
});

it("gives the worker's error at import, and skips the later checks that would wait for it", async () => {
  const text = await reportOf(verifyWith('import Work'));

  expect(text).toMatch(importErrorIn('RetriesWork'));
  for (const check of ['second deployment', 'redrive'])
    expect(text).toContain(`| ${check} | not checked |  | It needs the check "consumer" to pass. |`);
});

it('names the property that validation rejects', async () => {
  expect(await reportOf(verifyWith('validation'))).toMatch(
    /^\| CloudFormation \| 1 \| \/Resources\/Receive\w+\/Properties\/Runtime: nodejs26\.x is not a valid enum value/m,
  );
});

it.each([
  [NO_PUT, 'the role lacks dynamodb:PutItem'],
  ['import Receive', 'the ledger is closed'],
])('quotes the cause of "%s" from doctor if the logs are denied, and deletes the stack', async (fault, cause) => {
  const text = await reportOf(verifyWith(fault, 'logs denied'));

  expect(text).toMatch(new RegExp(`^\\| doctor --deep \\| fail .*${cause}`, 'm'));
  expect(text).toMatch(/Not everything could be read\. AccessDeniedException: .*logs:FilterLogEvents/);
});

it('stops doctor at Ctrl-C, keeps the failed delivery in the report, and deletes the stack', async () => {
  const run = verifyWith(NO_PUT);
  await expect.poll(run.output, { timeout: 200_000 }).toMatch(/^fail +deployment/m);

  run.pressCtrlC();

  const text = await reportOf(run, 130);
  expect(text).toMatch(/^\| deployment \| fail .*503/m);
  expect(text).toContain('| doctor --deep | not checked |  | The run was interrupted. |');
  expect(text).toMatch(DENIAL);
});

it("deletes the stack if the logs' pages never end, and keeps what it has read", async () => {
  const text = await reportOf(verifyWith(NO_PUT, 'logs endless'));

  expect(text).toMatch(DENIAL);
  expect(text).toContain('Not everything could be read. The time ran out.');
});

it('stops reading the logs at Ctrl-C, and deletes the stack', async () => {
  const run = verifyWith(NO_PUT, 'logs endless');
  await expect.poll(run.output, { timeout: 200_000 }).toContain("Reading the stack's errors");

  run.pressCtrlC();

  expect(await reportOf(run, 130)).toContain('Not everything could be read. AbortError');
});
