import { chmodSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { get } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { listen } from '../../../../../cli/console/server/listen.ts';
import { systemClock } from '../../../../../lambda/adapters/system.ts';
import { listenAtKeptAddress } from '../../../emulator/console/kept-address.ts';

function aFolder() {
  const folder = mkdtempSync(join(tmpdir(), 'oncehook-data-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const warnings: string[] = [];
  const connect = () => Promise.reject(new Error('no deployment'));
  const deps = { name: '', connect, canWrite: true, operator: 'ada', clock: systemClock, emulator: undefined };
  const start = () =>
    listenAtKeptAddress(
      folder,
      (address) => listen(deps, address),
      (text) => warnings.push(text),
    );
  async function runOnce() {
    const server = await start();
    await server.close();
    return server;
  }
  return { file: join(folder, 'console.json'), warnings, start, runOnce };
}

const statusOf = (url: string, headers = {}) =>
  new Promise((resolve) => get(url, { headers, agent: false }, (response) => resolve(response.resume().statusCode)));

it('keeps the URL in a private file, and still refuses other tokens, hosts and origins', async () => {
  const { file, start, runOnce } = aFolder();
  const { url } = await runOnce();

  onTestFinished((await start()).close);

  expect(statSync(file).mode & 0o777).toBe(0o600);
  expect(await statusOf(url)).toBe(200);
  expect(await statusOf(new URL('/other/', url).href)).toBe(404);
  expect(await statusOf(url, { host: 'other.example' })).toBe(403);
  expect(await statusOf(url, { origin: 'https://other.example' })).toBe(403);
});

it('changes the port and the token if the port is taken, and then keeps those', async () => {
  const { start, runOnce, warnings } = aFolder();
  const first = await start();
  onTestFinished(first.close);

  const second = await runOnce();

  expect(second.address.token).not.toBe(first.address.token);
  expect(warnings).toEqual([expect.stringContaining(`port ${first.address.port} is unavailable`)]);
  expect((await runOnce()).url).toBe(second.url);
});

it.each([
  ['is readable by other users', (file: string) => chmodSync(file, 0o644)],
  ['is damaged', (file: string) => writeFileSync(file, '{')],
  ['has an empty token', (file: string) => writeFileSync(file, '{"port":0,"token":""}')],
])('creates a new token if the file %s', async (_, change) => {
  const { file, runOnce } = aFolder();
  const first = await runOnce();
  change(file);

  const { token } = (await runOnce()).address;

  expect(token).toHaveLength(22);
  expect(token).not.toBe(first.address.token);
  expect(statSync(file).mode & 0o777).toBe(0o600);
});
