import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { replaceFile, writing } from '../../base/write-file.ts';

const failWith = (fields: object) => () => {
  throw Object.assign(new Error('refused'), fields);
};

it.each([
  { syscall: 'write', code: 'ENOSPC' },
  { syscall: 'write', code: 'EDQUOT' },
  { code: 'ERR_SQLITE_ERROR', errcode: 13 },
  { code: 'ERR_SQLITE_ERROR', errcode: 4874 },
])('names a full disk as the cause of %o', (fields) => {
  expect(() => writing('file', failWith(fields))).toThrow('cannot write file: the disk is full.');
});

it('leaves an error that is not about the disk as it is', () => {
  expect(() => writing('file', failWith({ code: 'ERR_INVALID_ARG_TYPE' }))).toThrow(/^refused$/);
});

it('keeps the old text of a file that it cannot replace, and names the cause', () => {
  const folder = mkdtempSync(join(tmpdir(), 'oncehook-data-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'state');
  replaceFile(file, 'old');
  mkdirSync(`${file}.new`);

  expect(() => replaceFile(file, 'new')).toThrow(`cannot write ${file}: EISDIR`);
  expect(readFileSync(file, 'utf8')).toBe('old');
});
