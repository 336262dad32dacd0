/** Runs the PostgreSQL guide's RDS code on the emulator. Only the path of the CA bundle differs from the page. */
import { join } from 'node:path';
import { PutSecretValueCommand, SecretsManagerClient } from '@aws-sdk/client-secrets-manager';
import { Client } from 'pg';
import { expect, it, onTestFinished } from 'vitest';
import { userSecretVariable } from '../../lambda/environment.ts';
import { schemaSql } from '../../lambda/postgres.ts';
import { sampleWith, writeProject } from '../support/postgres/guide.ts';
import { hasServers, PASSWORD } from '../support/postgres/servers.ts';
import { startTlsServers } from '../support/postgres/tls.ts';
import { send, standardDelivery } from '../support/providers/official-senders.ts';
import { startTestAws } from '../support/start-test-aws.ts';

const APP = `
  import { App, Stack } from 'aws-cdk-lib/core';
  import { Vpc } from 'aws-cdk-lib/aws-ec2';
  import { DatabaseInstance, DatabaseInstanceEngine } from 'aws-cdk-lib/aws-rds';
  import { addWebhooks } from './add-webhooks.ts';

  const app = new App();
  const data = new Stack(app, 'Data');
  const database = new DatabaseInstance(data, 'Database', { engine: DatabaseInstanceEngine.POSTGRES, vpc: new Vpc(data, 'Vpc') });
  addWebhooks(new Stack(app, 'Webhooks'), database, 'test');
`;

const ENTRY = `
  import { defineSources, standardWebhooks } from 'oncehook';
  import { db } from './db.ts';

  const paid = db.handler(async (event, work) => {
    await work.tx.query('insert into log values ($1, $2)', [event.id, process.env.${userSecretVariable('db')}]);
  });
  export const sources = defineSources({ shop: { provider: standardWebhooks(), on: { paid } } });
`;

it.skipIf(!hasServers())('applies events over verified TLS through a password rotation', async () => {
  const servers = await startTlsServers();
  onTestFinished(servers.close);
  const { port, ca } = servers;
  const admin = new Client({
    host: 'localhost',
    port,
    user: 'app',
    password: PASSWORD,
    database: 'postgres',
    ssl: { ca },
  });
  await admin.connect();
  onTestFinished(() => admin.end());
  await admin.query(
    `create user hooks superuser password 'first'; create table log (id text, secret text); ${schemaSql()}`,
  );
  const secretWith = (password: string) =>
    JSON.stringify({ engine: 'postgres', host: 'localhost', port, username: 'hooks', password });
  const bundle = join(writeProject({ 'ca.pem': ca }), 'ca.pem');
  const directory = writeProject({
    'cdk.json': '{ "app": "node app.ts" }',
    'app.ts': APP,
    'add-webhooks.ts': sampleWith('addWebhooks').replace('/var/runtime/ca-cert.pem', bundle),
    'lambda/db.ts': sampleWith('dbname'),
    'lambda/webhooks.ts': ENTRY,
  });
  const aws = await startTestAws({ directory, secrets: { db: secretWith('first') }, schedules: false });
  onTestFinished(aws.stop);
  const deliver = (id: string) =>
    send(aws.apiUrl, 'shop', standardDelivery(aws.secrets['shop']?.[0] ?? '', id, 'paid', {}));
  const log = async () => (await admin.query('table log order by id')).rows;
  await deliver('evt_1');
  await expect.poll(log).toHaveLength(1);

  const rotated = 'p@ss/w#rd?%';
  await admin.query(`alter user hooks password '${rotated}'`);
  const { region, credentials, endpoints } = aws;
  await new SecretsManagerClient({ region, credentials, endpoint: endpoints.secretsmanager }).send(
    new PutSecretValueCommand({ SecretId: (await log())[0].secret, SecretString: secretWith(rotated) }),
  );
  await admin.query("select pg_terminate_backend(pid, 10000) from pg_stat_activity where usename = 'hooks'");

  for (const id of ['evt_2', 'evt_3']) expect(await deliver(id)).toMatchObject({ outcome: 'processed' });
  expect((await log()).map(({ id }) => id)).toEqual(['evt_1', 'evt_2', 'evt_3']);
});
