/** The steps of "Restore a backup". Copies of the tables stand in for point-in-time recovery. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DeleteItemCommand, DescribeTableCommand, PutItemCommand } from '@aws-sdk/client-dynamodb';
import { onTestFinished } from 'vitest';
import { days, plus, toIso } from '../../../lambda/core/time.ts';
import type { aCreditShop } from './a-credit-shop.ts';
import { blocksOf } from './pages.ts';

type Shop = Awaited<ReturnType<typeof aCreditShop>>;

export const [SAVE = '', LIST_UNDONE = ''] = blocksOf('docs/operations/data.md')
  .map(({ code }) => code)
  .filter((code) => code.includes('saved.txt'));
const [LIST = ''] = /npx [^|]+(?= \|)/.exec(SAVE) ?? [];

export async function aBackup(original: Shop) {
  let m = original;
  const at = m.clock.now();
  const names = ['inbox', 'outbox', 'sequences', 'accounts', 'payments', 'entries'];
  const copies = await Promise.all(names.map((name) => m.items(name)));
  const cwd = mkdtempSync(join(tmpdir(), 'oncehook-restore-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  /** Runs one of the page's blocks in bash, where `npx` prints the output of the real command. */
  async function shell(block: string, npx = 'cat inbox.txt'): Promise<readonly string[]> {
    const script = `npx() { ${npx}; }; export -f npx\n${block}`.replace(
      /\d{4}-\d\d-\d\d/,
      toIso(plus(at, -days(1))).slice(0, 10),
    );
    writeFileSync(join(cwd, 'inbox.txt'), (await m.follow(LIST)).join('\n'));
    return execFileSync('bash', ['-c', script], { cwd, encoding: 'utf8' }).match(/.+/g) ?? [];
  }
  const undone = async (): Promise<readonly string[]> =>
    (await shell(LIST_UNDONE)).map((line) => JSON.parse(line)).map(({ source, eventId }) => `${source} ${eventId}`);
  return {
    shell,
    undone,
    /** Steps 1 to 4. */
    async restore(handler = m.handler, into = m): Promise<void> {
      await shell(SAVE);
      const saved = new Set((await shell('cat saved.txt')).map((line) => String(JSON.parse(line).eventId)));
      for (const id of [...saved]
        .filter((each) => saved.has(`${each}-twin`))
        .flatMap((each) => [each, `${each}-twin`])) {
        if (!(await m.run(`events show stripe ${id}`)).printed.join().includes(`stripe#${id}#1`)) saved.delete(id);
      }
      into.clock.advance(m.clock.now() - into.clock.now());
      m = into;
      m.deployHandler('restoring', handler, m.repair, 'queued');
      m.runOnly([...saved]);
      const { client } = m.stage;
      for (const [n, TableName] of names.entries()) {
        const { Table } = await client.send(new DescribeTableCommand({ TableName }));
        for (const item of await m.items(TableName)) {
          const key = Object.entries(item).filter(([name]) =>
            Table?.KeySchema?.some((each) => each.AttributeName === name),
          );
          await client.send(new DeleteItemCommand({ TableName, Key: Object.fromEntries(key) }));
        }
        for (const Item of copies[n] ?? []) await client.send(new PutItemCommand({ TableName, Item }));
      }
    },
    /** Steps 5 and 6, with each event resent twice. */
    async resend(): Promise<void> {
      const ids = (await undone()).flatMap((line) => /^stripe (.+)/.exec(line)?.[1] ?? []);
      await m.buy(...ids, ...ids).then(m.settle);
      m.runOnly();
      await m.settle();
    },
    /** The check of step 7. */
    async hasApplicationOf(id: string): Promise<boolean> {
      const shown = (await m.follow(`inbox show stripe ${id}`)).join('\n');
      return Date.parse(/^ +processed +(\S+)/m.exec(shown)?.[1] ?? '') <= at;
    },
  };
}
