import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { getRequestListener } from '@hono/node-server';
import { oneLine, UserError } from '../../../lambda/core/user-error.ts';
import { type ConsoleDeps, createApp } from './app.ts';

export interface ConsoleAddress {
  /** 0 picks a free port. */
  readonly port: number;
  readonly token: string;
}

export interface ConsoleServer {
  /** Contains the access token and ends with a slash. */
  readonly url: string;
  readonly address: ConsoleAddress;
  close(): Promise<void>;
}

/**
 * Serves the console on loopback, by default on a free port and with a new token.
 *
 * @throws UserError if the port is unavailable.
 */
export async function listen(
  deps: ConsoleDeps,
  { port = 0, token = randomBytes(16).toString('base64url') }: Partial<ConsoleAddress> = {},
): Promise<ConsoleServer> {
  const server = createServer(getRequestListener(createApp(deps, token).fetch, { overrideGlobalObjects: false }));
  try {
    await once(server.listen(port, '127.0.0.1'), 'listening');
  } catch (error) {
    throw new UserError(`Cannot use port ${port} (${oneLine(error)}). Choose another --port, or omit it.`);
  }
  const bound = server.address();
  const address = { port: typeof bound === 'object' && bound !== null ? bound.port : port, token };
  return {
    url: `http://127.0.0.1:${address.port}/${token}/`,
    address,
    async close() {
      const closed = once(server.close(), 'close');
      server.closeAllConnections();
      await closed;
    },
  };
}
