/** TLS mistakes with every library. This file is in the Prisma project because it needs that client too. */
import { PrismaPg } from '@prisma/adapter-pg';
import type { PoolConfig } from 'pg';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import * as entry from '../../../../lambda/postgres.ts';
import { createMemoryStage } from '../../../support/dynamodb-stage.ts';
import { anEvent } from '../../../support/events.ts';
import { DRIZZLE, KYSELY, type Library, PG } from '../../../support/postgres/libraries.ts';
import { PASSWORD, urlOf } from '../../../support/postgres/servers.ts';
import { startTlsServers } from '../../../support/postgres/tls.ts';
import { createProtocol } from '../../../support/protocol.ts';
import { PrismaClient } from './generated/client.ts';

let servers: Awaited<ReturnType<typeof startTlsServers>>;
beforeAll(async () => {
  servers = await startTlsServers();
});
afterAll(() => servers?.close());

const PRISMA: Pick<Library, 'name' | 'open'> = {
  name: 'Prisma',
  open: ({ fromPrisma }, config) => fromPrisma(new PrismaClient({ adapter: new PrismaPg(config) })),
};

describe.each([PG, DRIZZLE, KYSELY, PRISMA])('a connection or setup error with $name', (library) => {
  it.each<[string, (server: typeof servers) => PoolConfig]>([
    ['The server requires TLS', () => ({ ssl: false })],
    ['NODE_EXTRA_CA_CERTS=/var/runtime/ca-cert.pem', () => ({ ssl: true })],
    [
      'remove sslmode',
      ({ ca, port }) => ({ ssl: { ca }, connectionString: urlOf(port).replace('=disable', '=verify-full') }),
    ],
    ['certificate is for another host', ({ ca }) => ({ ssl: { ca, servername: 'alias.test' } })],
    ['rejected the credentials', ({ ca }) => ({ ssl: { ca }, password: 'wrong' })],
    ['tables are missing', ({ ca }) => ({ ssl: { ca } })],
  ])('postpones the event and says "%s"', async (message, configFor) => {
    const login = { host: '127.0.0.1', port: servers.port, user: 'app', password: PASSWORD, database: 'postgres' };
    const db = entry.postgres<unknown>(() => library.open(entry, { ...login, ...configFor(servers) }));

    const outcome = await createProtocol(await createMemoryStage()).process(
      anEvent(),
      db.handler(async () => {}),
    );

    expect(outcome).toMatchObject({ kind: 'retry-later', error: { message: expect.stringContaining(message) } });
  });
});
