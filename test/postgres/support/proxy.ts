import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';

/** A TCP proxy in front of the test's database, for network faults that the drivers really see. */
export interface FaultProxy {
  readonly port: number;
  /** `reset` closes new connections; `silent` forwards nothing, like a security group. */
  mode: 'up' | 'reset' | 'silent';
  /** Asked when the server confirms a COMMIT. If true, the connection is cut instead of forwarding that. */
  dropsCommitResponse: () => boolean;
  disconnect(): void;
  close(): void;
}

/** The CommandComplete message for COMMIT. */
const COMMITTED = Buffer.from('C\0\0\0\x0bCOMMIT\0');

export async function startProxy(targetPort: number): Promise<FaultProxy> {
  const sockets = new Set<Socket>();
  const server = createServer({ noDelay: true }, (client) => {
    if (proxy.mode === 'reset') return void client.destroy();
    const upstream = connect({ host: '127.0.0.1', port: targetPort, noDelay: true });
    for (const [from, to] of [
      [client, upstream],
      [upstream, client],
    ] as const) {
      sockets.add(from);
      from.on('error', () => to.destroy());
      from.on('close', () => {
        sockets.delete(from);
        to.end();
      });
      from.on('data', (chunk: Buffer) => {
        if (chunk.includes(COMMITTED) && proxy.dropsCommitResponse()) to.destroy();
        else if (proxy.mode !== 'silent') to.write(chunk);
      });
    }
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const proxy: FaultProxy = {
    port: (server.address() as AddressInfo).port,
    mode: 'up',
    dropsCommitResponse: () => false,
    disconnect() {
      for (const socket of sockets) socket.destroy();
    },
    close() {
      proxy.disconnect();
      server.close();
    },
  };
  return proxy;
}
