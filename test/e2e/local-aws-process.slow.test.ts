import { existsSync, readdirSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { listenOnLoopback } from '../../packages/local/base/loopback-server.ts';
import type { LocalState } from '../../packages/local/emulator/state-file.ts';
import { childrenOf, type ProcessRow, remainingOf } from '../support/process-list.ts';
import { send, standardDelivery, stripeDelivery } from '../support/providers/official-senders.ts';
import { aWorkplace, endOf, pressCtrlC, type Runner, VARIANT, type Workplace } from '../support/runner.ts';
import { type Gate, startGate } from './gate.ts';

let folder: string;
let stateFile: string;
let startRunner: Workplace['startRunner'];
let readState: Workplace['readState'];

beforeEach(() => {
  ({ folder, stateFile, startRunner, readState } = aWorkplace());
});

/** Sends one event twice, which also starts a function instance. */
async function sendTwice({ apiUrl, secrets }: LocalState, id: string): Promise<readonly (string | undefined)[]> {
  const delivery = stripeDelivery(secrets['stripe']?.[0] ?? '', id, 'cus_process', 1);
  const first = await send(apiUrl, 'stripe', delivery);
  const second = await send(apiUrl, 'stripe', delivery);
  return [first.outcome, second.outcome];
}

const pidsOf = (rows: readonly ProcessRow[]): readonly number[] => rows.map(({ pid }) => pid);
const frozenOf = (rows: readonly ProcessRow[]): readonly ProcessRow[] => rows.filter(({ state }) => state === 'frozen');
const guardianIn = (rows: readonly ProcessRow[]) => rows.find(({ command }) => command.includes('guardian-process'));

/** Waits until one of the runner's instances is frozen, and returns all its children. */
async function childrenWithFrozen({ child }: Runner): Promise<readonly ProcessRow[]> {
  let children: readonly ProcessRow[] = [];
  await expect
    .poll(async () => {
      children = await childrenOf(child.pid);
      return frozenOf(children).length;
    })
    .toBeGreaterThan(0);
  return children;
}

async function isSynthesizing({ child }: Runner): Promise<boolean> {
  return (await childrenOf(child.pid)).some(({ command }) => command.includes('bin/app.ts'));
}

/** The emulator's temporary directories, which it must remove when it stops. */
const workFolders = (): readonly string[] => readdirSync(folder).filter((name) => name.startsWith('oncehook-'));

const isListening = async (url: string): Promise<boolean> =>
  fetch(url).then(
    () => true,
    () => false,
  );

/** The `stripe` handler returns immediately, and the `slow` handler waits at the gate. */
const sourcesModule = (gate: string) => `
  import { defineSources, standardWebhooks, stripe } from 'oncehook';

  export const sources = defineSources({
    stripe: { provider: stripe(), on: { 'invoice.paid': async () => ({}) } },
    slow: { provider: standardWebhooks(), on: { 'thing.done': async () => { await fetch(${JSON.stringify(gate)}); } } },
  });
`;

/** Sends an event whose handler waits at the gate. Resolves with the status, or `cut` if the connection fails. */
function sendSlow({ apiUrl, secrets }: LocalState, id: string): Promise<number | 'cut'> {
  return send(apiUrl, 'slow', standardDelivery(secrets['slow']?.[0] ?? '', id, 'thing.done', {})).then(
    ({ status }) => status,
    () => 'cut',
  );
}

describe('npm start', () => {
  it('prints the webhook URLs and what to try next, and Ctrl-C leaves nothing behind', async () => {
    // The emulator must need no executable other than Node.js.
    const runner = startRunner(['--port', '0'], { PATH: '/nowhere', JAVA_HOME: '/nowhere' });
    await runner.until('Press Ctrl-C to stop.');
    const state = readState();
    const outcomes = await sendTwice(state, 'evt_1');
    await runner.until('duplicate');
    const children = await childrenWithFrozen(runner);

    pressCtrlC(runner);
    // Stands for the copy that npm sends where `sh` is Bash. The kernel could merge a second SIGINT with the first.
    runner.child.kill('SIGTERM');
    const status = await endOf(runner);

    expect(runner.printed()).toContain(`${state.apiUrl}/webhooks/stripe`);
    expect(runner.printed()).toContain('npx oncehook send stripe invoice.paid --times 2');
    expect(runner.printed()).toMatch(/receive {2}processed {2,}stripe {2}invoice\.paid {2}evt_1 {2}\d+ ms/);
    expect(outcomes).toEqual(['processed', 'duplicate']);
    expect(status).toBe(0);
    // The child processes include the guardian, which cleans up after the emulator, and one function instance.
    expect(children.length).toBeGreaterThanOrEqual(2);
    await expect.poll(() => remainingOf(pidsOf(children))).toEqual([]);
    expect(existsSync(stateFile)).toBe(false);
    expect(workFolders()).toEqual([]);
    for (const url of [state.apiUrl, ...Object.values(state.endpoints)]) expect(await isListening(url)).toBe(false);
  });

  describe('with an instance frozen and another in its handler', () => {
    let gate: Gate;
    beforeEach(async () => {
      gate = await startGate();
      await writeFile(join(folder, 'webhooks.ts'), sourcesModule(gate.url));
    });
    afterEach(() => gate.close());

    const start = () =>
      startRunner(
        ['--port', '0', '--data', join(folder, 'data'), '-c', `variant:entry=${join(folder, 'webhooks.ts')}`],
        {},
        VARIANT,
      );

    it('leaves no process or open port after SIGKILL, or after Ctrl-C when its guardian process is dead', async () => {
      const killed = start();
      await killed.until('Press Ctrl-C to stop.');
      const before = readState();
      const interrupted = sendSlow(before, 'msg_killed');
      await gate.arrival();
      await sendTwice(before, 'evt_kept');
      const children = await childrenWithFrozen(killed);

      killed.child.kill('SIGKILL');
      await endOf(killed);

      await expect.poll(() => remainingOf(pidsOf(children))).toEqual([]);
      await expect.poll(workFolders).toEqual([]);
      expect(await interrupted).toBe('cut');
      for (const url of [before.apiUrl, ...Object.values(before.endpoints)]) expect(await isListening(url)).toBe(false);

      const next = start();
      await next.until('Press Ctrl-C to stop.');
      const after = readState();
      const crashed = sendSlow(after, 'msg_stopped');
      await gate.arrival(2);
      const outcomes = await sendTwice(after, 'evt_kept');
      const others = await childrenWithFrozen(next);
      process.kill(guardianIn(others)?.pid ?? Number.NaN, 'SIGKILL');
      pressCtrlC(next);

      expect(await endOf(next)).toBe(0);
      expect(after.secrets).toEqual(before.secrets);
      expect(outcomes).toEqual(['duplicate', 'duplicate']);
      expect(await crashed).toBeOneOf([500, 'cut']);
      await expect.poll(() => remainingOf(pidsOf(others))).toEqual([]);
      expect(workFolders()).toEqual([]);
      expect(existsSync(stateFile)).toBe(false);
      for (const url of [after.apiUrl, ...Object.values(after.endpoints)]) expect(await isListening(url)).toBe(false);
    });
  });

  it.each([
    {
      moment: 'at the start of the build',
      come: (runner: Runner) => runner.until('building'),
    },
    {
      moment: 'while the stack is synthesized',
      come: (runner: Runner) => expect.poll(() => isSynthesizing(runner), { interval: 20 }).toBe(true),
    },
    {
      moment: 'just after the state file is written',
      come: () => expect.poll(() => existsSync(stateFile), { interval: 5 }).toBe(true),
    },
  ])('leaves no process or file behind after Ctrl-C $moment', async ({ come }) => {
    const runner = startRunner(['--port', '0']);
    await come(runner);
    const children = await childrenOf(runner.child.pid);

    pressCtrlC(runner);
    const status = await endOf(runner);

    expect(status).toBe(0);
    expect(guardianIn(children)).toBeDefined();
    await expect.poll(() => remainingOf(pidsOf(children))).toEqual([]);
    await expect.poll(workFolders).toEqual([]);
    expect(existsSync(stateFile)).toBe(false);
  });

  it('advises a command for a busy port that keeps the other flags, and starts with it', async () => {
    await using other = createServer();
    const refused = startRunner(['--port', String(await listenOnLoopback(other, 0)), '--no-console']);
    await endOf(refused);

    const [, flags = ''] = /is in use.* npx oncehook start (.+)$/m.exec(refused.printed()) ?? [];

    expect(flags).toBe('--no-console --port 0');
    await startRunner(flags.split(' ')).until('Oncehook is ready');
  });

  it.each([
    ['an unreachable DynamoDB', '--dynamodb=http://127.0.0.1:PORT', /^oncehook: cannot reach DynamoDB at http/m],
    ['a debugger port in use', '--inspect=PORT', /^oncehook: Debugger port \d+ is unavailable/m],
    [
      'an invalid setting',
      '--context=receiveTimeoutSeconds=fast',
      /^oncehook: CDK synthesis failed: .*receiveTimeoutSeconds/m,
    ],
  ])('explains %s without a stack trace', async (_what, flag, message) => {
    await using broken = createServer((request) => request.destroy());
    const runner = startRunner(['--port', '0', flag.replace('PORT', String(await listenOnLoopback(broken, 0)))]);

    const status = await endOf(runner);

    expect(status).toBe(1);
    expect(runner.printed()).toMatch(message);
    expect(runner.printed()).not.toMatch(/^\s+at /m);
    expect(existsSync(stateFile)).toBe(false);
  });
});
