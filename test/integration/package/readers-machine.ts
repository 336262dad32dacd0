/**
 * The machine that the README asks for: Node.js, npm, git and a shell. A developer's machine also has compilers, CMake,
 * Python, Java and a recent npm, each of which can hide a fault.
 */
import { randomBytes } from 'node:crypto';
import { mkdirSync, realpathSync, rmSync, symlinkSync } from 'node:fs';
import { createServer } from 'node:http';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect } from 'vitest';
import { closeServer, listenOnLoopback } from '../../../packages/local/base/loopback-server.ts';
import { root } from '../../support/docs/pages.ts';
import { projectEnvironment, shell } from '../../support/packages/shell.ts';
import { startCommand } from '../../support/packages/start-command.ts';

type Versions = Readonly<Record<'node' | 'npm', string>>;
type Machine = ReturnType<typeof useMachine>;

/** The oldest Node.js that the README accepts, and the npm that comes with it. */
export const OLDEST: Versions = { node: '26.0.0', npm: '11.12.1' };

/** The registry lacks these versions of Node.js for Apple silicon, so a Mac gets the tests' own Node.js. */
const choosesNode = process.platform === 'linux';

/** The shell, git and the utilities that git's scripts and install scripts call. */
const UTILITIES = 'sh git basename dirname sed uname';

/** Installs the machine's programs for the tests of one file or `describe` block. */
export function useMachine({ node, npm }: Versions) {
  const folder = join(realpathSync(tmpdir()), `oncehook-reader-${randomBytes(4).toString('hex')}`);
  const prefix = join(folder, 'usr');
  const env = {
    ...projectEnvironment,
    PATH: join(prefix, 'bin'),
    NODE_COMPILE_CACHE: undefined,
    // These files can hold the registry's credentials.
    npm_config_userconfig: process.env['npm_config_userconfig'],
    npm_config_globalconfig: process.env['npm_config_globalconfig'],
    npm_config_prefix: prefix,
    npm_config_cache: join(folder, 'cache'),
    AWS_ACCESS_KEY_ID: 'test',
    AWS_SECRET_ACCESS_KEY: 'test',
    AWS_REGION: 'us-east-1',
    AWS_ENDPOINT_URL: '',
    CDK_DISABLE_CLI_TELEMETRY: 'true',
  };
  /** Runs a command with all the programs of the real machine. */
  const prepare = (command: string) => shell(command, folder, { ...env, PATH: projectEnvironment['PATH'] });
  const run = (command: string, cwd = folder) => shell(command, cwd, env);
  // The CDK asks STS for the account, and synthesizes without one if it is refused.
  const aws = createServer((_, response) => response.writeHead(403).end());

  beforeAll(async () => {
    env.AWS_ENDPOINT_URL = `http://127.0.0.1:${await listenOnLoopback(aws, 0)}`;
    // Share only npm's downloads, because npx would leave a link to each clone in the rest of its cache.
    const downloads = join(process.env['npm_config_cache'] ?? join(homedir(), '.npm'), '_cacache');
    for (const each of [downloads, env.npm_config_cache, env.PATH]) mkdirSync(each, { recursive: true });
    symlinkSync(downloads, join(env.npm_config_cache, '_cacache'));

    if (!choosesNode) symlinkSync(process.execPath, join(env.PATH, 'node'));
    await prepare(`npm install --global npm@${npm} ${choosesNode ? `node-linux-${process.arch}@${node}` : ''}`);
    await prepare(`for name in ${UTILITIES}; do ln -s "$(command -v $name)" usr/bin; done`);

    expect(await run('node --version && npm --version')).toBe(
      `${choosesNode ? `v${node}` : process.version}\n${npm}\n`,
    );
  });
  afterAll(async () => {
    await closeServer(aws);
    rmSync(folder, { recursive: true, force: true });
  });

  return {
    folder,
    env,
    run,
    /** Commits the working tree's files to a new repository, and returns a clone of it. */
    async clone(): Promise<string> {
      const git = 'git --git-dir=origin.git -c user.name=test -c user.email=test@example.com -c core.compression=0';
      // Without HOME, git ignores the developer's hooks and signing key.
      await shell(
        `${git} init --bare && ${git} --work-tree="$TREE" add --all && ${git} --work-tree="$TREE" commit --quiet --message=test && git clone origin.git clone`,
        folder,
        { PATH: env.PATH, TREE: root },
      );
      return join(folder, 'clone');
    },
  };
}

/** Starts the emulator of an installed clone, and sends one event twice, as the README does. */
export async function expectDedupHit({ env, run }: Machine, cwd: string): Promise<void> {
  await using running = await startCommand('npm start -- --port 0', 'Oncehook is ready', { cwd, env });

  const sent = await run('npx oncehook send stripe invoice.paid --times 2', cwd);

  expect(sent).toContain('1 processed, 1 duplicate');
  expect(running.output()).not.toMatch(/changes in a bundle|which git ignores/);
  // The README's screenshot shows the event's write.
  expect(await run(`npx oncehook events show ${/evt_\w+/.exec(sent)} --effects`, cwd)).toContain('ADD balance');
}
