import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, type RequestListener, request as send } from 'node:http';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { onTestFinished } from 'vitest';
import { ROUTE_MARK_HEADER } from '../../../lambda/extensions/forward/protocol/route-mark.ts';
import { schemaSql } from '../../../lambda/postgres.ts';
import { SECRET } from '../../support/postgres/ambient/forwarded.ts';
import { runSql } from '../../support/postgres/fixture.ts';
import { type FaultProxy, startProxy } from '../../support/postgres/proxy.ts';
import { type Servers, urlOf } from '../../support/postgres/servers.ts';
import { BUILD_ENVIRONMENT } from './build.ts';

/** An application's process on an empty database, behind a load balancer, with a mock of its provider's API. */
export interface Deployment {
  /** The load balancer, which holds requests while the application restarts. */
  readonly url: string;
  readonly database: FaultProxy;
  /** Returns the status of the provider's API. The route calls it after it has written the credit. */
  onApiCall: () => number | Promise<number>;
  /**
   * Called for each webhook that the application receives. If it returns true, the caller is disconnected while the
   * route runs.
   */
  dropsEarly: () => boolean;
  /** Called with the route's mark for each successful webhook response. If it returns true, the response is dropped. */
  dropsResponse: (mark: unknown) => boolean;
  /** Sends SIGKILL and starts a new process. */
  kill(): void;
  /** Everything that the application has printed. */
  log: string;
}

async function listen(listener: RequestListener): Promise<number> {
  const server = createServer(listener).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close().closeAllConnections());
  await once(server, 'listening');
  return Object(server.address()).port;
}

/** Runs `node <args>` in `cwd` for the current test. `variables` are added to its environment. */
export async function deploy(
  servers: Servers,
  cwd: string,
  args: readonly string[],
  variables: NodeJS.ProcessEnv = {},
): Promise<Deployment> {
  const tables = readFileSync(join(import.meta.dirname, 'tables.sql'), 'utf8');
  await runSql(
    servers,
    `drop schema if exists public, oncehook cascade; create schema public; ${tables} ${schemaSql()}`,
  );
  const database = await startProxy(servers.port);
  const apiPort = await listen(async (_request, response) => {
    const status = await deployment.onApiCall();
    const body = status === 200 ? { email: 'billing@example.com' } : { error: { message: 'unavailable' } };
    response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
  });
  const env = {
    ...BUILD_ENVIRONMENT,
    PORT: '0',
    API_PORT: String(apiPort),
    DATABASE_URL: urlOf(database.port),
    STRIPE_WEBHOOK_SECRET: SECRET,
    GITHUB_WEBHOOK_SECRET: SECRET,
    ...variables,
  };

  let child: ChildProcess;
  const start = (): Promise<string> =>
    new Promise((resolve, reject) => {
      child = spawn(process.execPath, args, { cwd, env });
      const onOutput = (chunk: Buffer): void => {
        deployment.log += chunk;
        const [url] = /http:\/\/127\.0\.0\.1:\d+/.exec(String(chunk)) ?? [];
        if (url !== undefined) resolve(url);
      };
      child.stdout?.on('data', onOutput);
      child.stderr?.on('data', onOutput);
      child.on('exit', (code) => (code === null ? resolve(started) : reject(new Error(deployment.log))));
    });

  const port = await listen(async (request, response) => {
    const { url, method, headers } = request;
    const isWebhook = url !== '/api/accounts';
    const body = await buffer(request);
    send(`${await started}${url}`, { method, headers, agent: false }, (upstream) => {
      if (
        isWebhook &&
        Number(upstream.statusCode) < 300 &&
        deployment.dropsResponse(upstream.headers[ROUTE_MARK_HEADER])
      )
        response.destroy();
      upstream.on('error', () => response.destroy());
      upstream.pipe(response.writeHead(upstream.statusCode ?? 502, upstream.headers));
    })
      .on('error', () => response.destroy())
      .end(body, () => isWebhook && deployment.dropsEarly() && response.destroy());
  });
  const deployment: Deployment = {
    url: `http://127.0.0.1:${port}`,
    database,
    log: '',
    onApiCall: () => 200,
    dropsEarly: () => false,
    dropsResponse: () => false,
    kill() {
      child.kill('SIGKILL');
      started = start();
    },
  };
  let started = start();
  onTestFinished(async () => {
    await started;
    if (child.kill('SIGKILL')) await once(child, 'exit');
    database.close();
  });
  await started;
  return deployment;
}
