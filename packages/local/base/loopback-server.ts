import { once } from 'node:events';
import type { Server } from 'node:http';
import { connect, type Server as TcpServer } from 'node:net';
import { UserError } from '../../../lambda/core/user-error.ts';
import { startWith } from './start-with.ts';

/** All servers bind to this address, so that other machines cannot reach them. */
export const LOOPBACK = '127.0.0.1';

/**
 * Listens on the loopback address and returns the port; 0 picks a free one.
 *
 * @throws UserError when the port is taken or not allowed.
 */
export async function listenOnLoopback(server: TcpServer, port: number): Promise<number> {
  const useFreePort = `use a free port: ${startWith('--port', '0')}`;
  const inUse = () => new UserError(`port ${port} is in use: stop the other process, or ${useFreePort}`);
  // macOS would let this server share the port with one that listens on every address, as Next.js and Express do.
  if (port !== 0 && (await acceptsConnections(port))) throw inUse();
  server.listen(port, LOOPBACK);
  try {
    await once(server, 'listening');
  } catch (error) {
    const code = error instanceof Error && 'code' in error ? error.code : undefined;
    if (code === 'EADDRINUSE') throw inUse();
    if (code === 'EACCES')
      throw new UserError(`port ${port} needs elevated permissions: choose 1024 or higher, or ${useFreePort}`);
    throw error;
  }
  const address = server.address();
  if (address === null || typeof address === 'string') throw new Error('the server has no port');
  return address.port;
}

/** Whether a server answers on this port of the loopback address. */
export function acceptsConnections(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(port, LOOPBACK);
    const end = (isOpen: boolean) => {
      socket.destroy();
      resolve(isOpen);
    };
    socket.once('connect', () => end(true));
    socket.once('error', () => end(false));
    socket.setTimeout(1000, () => end(false));
  });
}

/** Stops listening and closes every connection, including those waiting for a response. */
export async function closeServer(server: Server): Promise<void> {
  if (!server.listening) return;
  const closed = once(server, 'close');
  server.close();
  server.closeAllConnections();
  await closed;
}
