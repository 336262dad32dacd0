/** Runs the first commands in a Node.js process that reports Windows as its platform. */
import { spawnSync } from 'node:child_process';
import { expect, it, onTestFinished } from 'vitest';
import { anOperator } from '../../support/cli/an-operator.ts';
import { root, textOf } from '../../support/docs/pages.ts';

const { scripts } = JSON.parse(textOf('package.json'));
const WINDOWS = "Object.defineProperty(process, 'platform', { value: 'win32' })";

function runOnWindows(script: string) {
  const [, program] = scripts[script].split(' ');
  const args = ['--import', `data:text/javascript,${WINDOWS}`, program, '--help'];
  return spawnSync(process.execPath, args, { cwd: root, encoding: 'utf8' });
}

it.each(['start', 'test', 'verify:aws', 'demo', 'soak'])('npm run %s asks for WSL', (name) => {
  expect(runOnWindows(`pre${name}`)).toMatchObject({ status: 1, stderr: expect.stringMatching(/Use WSL: \S+\n$/) });
});

it('npm run init does not need WSL', () => {
  expect(runOnWindows('init')).toMatchObject({ status: 0, stderr: '' });
});

it.each([
  ['win32', true],
  ['linux', false],
])('init succeeds on %s, and recommends WSL: %s', async (value, isRecommended) => {
  const { platform } = process;
  onTestFinished(() => void Object.defineProperty(process, 'platform', { value: platform }));
  Object.defineProperty(process, 'platform', { value });
  const operator = anOperator({ createProject: () => {} });

  expect(await operator.run('init')).toBe(0);
  expect(operator.noted.join().includes('WSL')).toBe(isRecommended);
});
