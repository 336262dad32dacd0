import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { ConsoleAddress, ConsoleServer } from '../../../../cli/console/server/listen.ts';
import { UserError } from '../../../../lambda/core/user-error.ts';
import { DATA_VERSION } from '../../base/data-format.ts';
import { replaceFile } from '../../base/write-file.ts';

/**
 * Starts the console with the port and token of the folder's last run, so that an open tab reconnects. If another
 * process has that port, the token changes too, because the tab has been sending it to that process.
 */
export async function listenAtKeptAddress(
  dataDirectory: string | undefined,
  listen: (address?: ConsoleAddress) => Promise<ConsoleServer>,
  onWarning: (text: string) => void,
): Promise<ConsoleServer> {
  if (dataDirectory === undefined) return listen();
  const file = join(dataDirectory, 'console.json');
  const kept = readAddress(file);
  const server = await listen(kept).catch((error: unknown) => {
    if (kept === undefined || !(error instanceof UserError)) throw error;
    onWarning(`the console has a new URL, because its port ${kept.port} is unavailable`);
    return listen();
  });
  try {
    replaceFile(file, `${JSON.stringify({ v: DATA_VERSION, ...server.address })}\n`);
  } catch (error) {
    await server.close();
    throw error;
  }
  return server;
}

/** Returns `undefined` if the file is missing or damaged, or if another user could have read or written it. */
function readAddress(file: string): ConsoleAddress | undefined {
  try {
    const { mode, uid } = statSync(file);
    const { port, token } = JSON.parse(readFileSync(file, 'utf8'));
    const isPrivate = (mode & 0o077) === 0 && uid === process.getuid?.();
    return isPrivate && Number.isInteger(port) && /^[\w-]{22}$/.test(token) ? { port, token } : undefined;
  } catch {
    return undefined;
  }
}
