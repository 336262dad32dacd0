import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../docs/pages.ts';
import { writeProject } from '../postgres/guide.ts';

/** Copies a template's code, tests and migrations to a folder from which a test can import them. */
export function copyTemplate(name: string): string {
  const cwd = join(root, 'examples', name);
  const files = globSync('{app,bin,drizzle,lambda,test}/**/*.{json,sql,ts}', { cwd });
  return writeProject(Object.fromEntries(files.map((file) => [file, readFileSync(join(cwd, file), 'utf8')])));
}

/** The keys of the tables of `stripe-credits`. */
export const LEDGER_TABLES = {
  accounts: { partitionKey: 'accountId' },
  payments: { partitionKey: 'paymentId' },
  entries: { partitionKey: 'accountId', sortKey: 'entryId' },
};

/** Imports every function in a ledger's `app` folder. */
export const importApp = async (project: string) =>
  Object.assign({}, ...(await Promise.all(globSync(`${project}/app/*.ts`).map((file) => import(file)))));
