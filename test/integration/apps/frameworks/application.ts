import { days, epochMs, toEpochSeconds } from '../../../../lambda/core/time.ts';
import {
  type ForwardedAttempt,
  signForwardHeader,
} from '../../../../lambda/extensions/forward/protocol/forward-header.ts';
import { createNodeRoute } from '../../../../lambda/extensions/postgres/route/node-route.ts';
import type { RouteOptions } from '../../../../lambda/postgres.ts';
import { anApplication } from '../../../support/postgres/ambient/application.ts';
import { PG } from '../../../support/postgres/ambient/clients.ts';
import { BODY, SECRET, summaryOf } from '../../../support/postgres/ambient/forwarded.ts';
import type { Servers } from '../../../support/postgres/servers.ts';
import type { Wrap } from './frameworks.ts';

/** An application on an empty database, with the parts that a `(req, res)` handler needs. */
export async function aNodeApplication(servers: Servers, options: Partial<RouteOptions> = {}) {
  const app = await anApplication(servers, PG);
  await app.pool.query('create table if not exists seats (n int unique deferrable initially deferred)');
  const wrap: Wrap = (handler) => createNodeRoute(app.deps, handler, { secret: SECRET, ...options });
  return {
    ...app,
    wrap,
    create: async (id: string) => void (await PG.create(app.client, id)),
    /** Succeeds, and makes `COMMIT` fail. */
    violateAtCommit: () => app.client.query('insert into seats values (1), (1)'),
  };
}

/** The headers with which `forward` sends `body`. */
export function headersFor(body: string | Buffer, attempt: Partial<ForwardedAttempt> = {}): Record<string, string> {
  const headers = { 'content-type': 'application/json' };
  const defaults = {
    key: 'shop#evt_1',
    generation: 0,
    deadline: epochMs(Date.now() + 30_000),
    recordExpiresAt: toEpochSeconds(epochMs(Date.now() + days(30))),
  };
  const signed = signForwardHeader({ ...defaults, ...attempt }, { headers, body: Buffer.from(body) }, SECRET);
  return { ...headers, 'oncehook-forward': signed };
}

/** Forwards an event over HTTP. */
export const post = (url: string, attempt: Partial<ForwardedAttempt> = {}, body = BODY): Promise<Response> =>
  fetch(url, { method: 'POST', headers: headersFor(body, attempt), body });

/** Forwards an event, and returns the response's status and mark. */
export const deliver = (...args: Parameters<typeof post>): Promise<string> => post(...args).then(summaryOf);
