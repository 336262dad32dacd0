import { mkdtempSync, readFileSync, realpathSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { root } from '../../../support/docs/pages.ts';
import { seedModules } from '../../../support/packages/seed-modules.ts';
import { projectEnvironment as env, shell } from '../../../support/packages/shell.ts';
import { startCommand } from '../../../support/packages/start-command.ts';
import { expectNoAdvice } from './test-stage.ts';

interface Template {
  /** The flags of `init`. */
  readonly flags: string;
  readonly stack: string;
  /** Whether to install it as another machine would, from its lockfile and with an empty cache. */
  readonly hasEmptyCache?: boolean;
  /** Makes the edit that the live stage requires. */
  readonly prepareLive?: (synthesize: () => Promise<string>) => Promise<void>;
}

interface Resource {
  readonly Type: string;
  readonly DeletionPolicy?: string;
  readonly Properties: Readonly<Record<string, unknown>>;
}

/** Creates a project for the tests of one file, moves it and installs it. Adds the tests that every template must pass. */
export function useTemplate({ flags, stack, hasEmptyCache = false, prepareLive }: Template) {
  const parent = mkdtempSync(join(realpathSync(tmpdir()), 'oncehook-template-'));
  const folder = join(parent, 'moved');
  const run = (command: string): Promise<string> => shell(command, folder);
  const read = (file: string): string => readFileSync(join(folder, file), 'utf8');
  const write = (file: string, content: string): void => writeFileSync(join(folder, file), content);

  beforeAll(async () => {
    const created = join(parent, 'created', 'webhooks');
    await shell(`npm run init -- '${created}' ${flags}`, root);
    if (!hasEmptyCache) seedModules(created);
    // With stale cached metadata, npm omits optional packages from the lockfile, and `npm ci` then rejects it.
    await shell(`npm install --prefer-offline=false ${hasEmptyCache ? '--package-lock-only' : ''}`, created);
    renameSync(created, folder);
    await run(hasEmptyCache ? 'npm ci --cache ../cache' : 'npm ci --dry-run');
  });
  afterAll(() => rmSync(parent, { recursive: true, force: true }));

  it('installs Oncehook from its own folder and passes its tests', { timeout: 600_000 }, async () => {
    const { packages } = JSON.parse(read('package-lock.json'));

    expect(packages['node_modules/oncehook'].resolved).toMatch(/^file:vendor\//);
    expect(packages['node_modules/oncehook-local'].resolved).toMatch(/^file:vendor\//);
    expect((await run('ls vendor')).includes('oncehook-postgres-')).toBe(flags.startsWith('--forward'));
    expect(await run('npm test')).toMatch(/pass [1-9]|Tests +\d+ passed/);
  });

  it('has a live stage with protected tables, alarms that notify alarmEmail, and the output that its README names', async () => {
    const context = JSON.stringify({ stage: 'live', alarmEmail: 'on-call@example.com' });
    const synthesize = () =>
      run(`CDK_VALIDATION=false CDK_OUTDIR=../live CDK_CONTEXT_JSON='${context}' node bin/app.ts`);
    await prepareLive?.(synthesize);

    await synthesize();

    expectNoAdvice(join(parent, 'live'));
    const template = read(`../live/${stack}-live.template.json`);
    expect(template).toContain('"Endpoint": "on-call@example.com"');
    expect(template).toContain('"STAGE": "live"');
    expect(template).toContain('"MetricName": "EventWarnings"');
    for (const [id, { Type, DeletionPolicy, Properties }] of Object.entries<Resource>(JSON.parse(template).Resources)) {
      if (/::(GlobalTable|Queue|Bucket|Secret|LogGroup)$/.test(Type)) expect(DeletionPolicy, id).toMatch(/^Retain/);
      if (Type !== 'AWS::DynamoDB::GlobalTable' || id.startsWith('Oncehook')) continue;
      expect(Properties['Replicas'], id).toMatchObject([
        { DeletionProtectionEnabled: true, PointInTimeRecoverySpecification: { PointInTimeRecoveryEnabled: true } },
      ]);
    }
    expect(Object.keys(JSON.parse(template).Outputs)).toContain(/\w*WebhookUrl\w*/.exec(read('README.md'))?.[0]);
  });

  async function start(options = '', cwd = folder) {
    const emulator = await startCommand(`npm start -- --port 0 ${options}`, 'Oncehook is ready', { cwd, env });
    return {
      ...emulator,
      async [Symbol.asyncDispose]() {
        await emulator[Symbol.asyncDispose]();
        expect(emulator.output()).not.toContain('os.tmpdir()');
      },
      /** Waits for matching output and returns the first group. */
      async printed(pattern: RegExp): Promise<string> {
        await expect.poll(emulator.output, { timeout: 100_000 }).toMatch(pattern);
        return pattern.exec(emulator.output())?.[1] ?? '';
      },
    };
  }

  return {
    folder,
    run,
    read,
    write,
    start,
    /** Adds a file until the end of the test. */
    addFile(file: string, content: string): void {
      writeFileSync(join(folder, file), content, { flag: 'wx' });
      onTestFinished(() => rmSync(join(folder, file)));
    },
    /** Sends the event that the project's README sends, and expects the emulator to print `applied`. */
    async expectReadmeEvent(applied: RegExp): Promise<void> {
      const [send = ''] = /^npx oncehook send .*--times.*/m.exec(read('README.md')) ?? [];
      await using emulator = await start();

      await run(send);

      await emulator.printed(applied);
      await emulator.printed(/ (duplicate|in-progress) /);
      expect(await run('npx oncehook events list')).toContain('processed');
    },
  };
}
