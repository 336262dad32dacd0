/** Reads and creates the JSON files that hold customers' balances. */
import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { isAbsolute, relative, sep } from 'node:path';
import { print } from './output.ts';
import { readTextFile } from './text-file.ts';

/** Adds a file of this project to its `.gitignore`. */
export function keepOutOfGit(file: string): void {
  const path = relative('.', file);
  if (path.split(sep)[0] === '..' || isAbsolute(path)) return;
  const pattern = `/${path.replaceAll(sep, '/').replace(/[\\*?[\] ]/g, '\\$&')}`;
  const listed = existsSync('.gitignore') ? readFileSync('.gitignore', 'utf8') : '';
  if (listed.split(/\r?\n/).includes(pattern)) return;
  appendFileSync('.gitignore', `${/[^\n]$/.test(listed) ? '\n' : ''}${pattern}\n`);
}

/** @throws Error if the file is not JSON, or if an object has a key twice, of which `JSON.parse` would keep the last. */
export function readJson(file: string): unknown {
  const text = readTextFile(file);
  let value: unknown;
  try {
    value = JSON.parse(text.trim());
  } catch (error) {
    throw new Error(`${file} is not JSON. The task prepare creates the file to import. ${String(error)}`);
  }
  const objects: Set<string>[] = [];
  for (const { 0: token, 1: quoted, 2: colon, index } of text.matchAll(/("[^"\\]*(?:\\.[^"\\]*)*")(\s*:)?|[{}]/g)) {
    if (token === '{') objects.push(new Set());
    if (token === '}') objects.pop();
    if (colon === undefined) continue;
    const key: string = JSON.parse(quoted);
    if (objects.at(-1)?.has(key)) {
      throw new Error(`${file}, line ${text.slice(0, index).split('\n').length}: "${key}" is listed twice.`);
    }
    objects.at(-1)?.add(key);
  }
  return value;
}

/** Never replaces a file, which may be the only copy of what was imported or exported. */
export async function createJson(file: string, read: () => Promise<object>): Promise<void> {
  if (existsSync(file)) throw new Error(`${file} already exists. Choose another name.`);
  const text = JSON.stringify(await read(), null, 2);
  keepOutOfGit(file);
  writeFileSync(file, text, { flag: 'wx', mode: 0o600 });
  print(`Created ${file}. It holds your customers' balances, so do not commit it.`);
}
