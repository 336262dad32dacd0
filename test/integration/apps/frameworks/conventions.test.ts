/** What `db.nodeRoute` does with the body parsers, error paths and return values of each framework. */
import { once } from 'node:events';
import { type IncomingMessage, request, type ServerResponse } from 'node:http';
import { Readable } from 'node:stream';
import {
  BadRequestException,
  Controller,
  Post,
  type RawBodyRequest,
  Req,
  UseGuards,
  UseInterceptors,
} from '@nestjs/common';
import express, {
  type ErrorRequestHandler,
  type NextFunction,
  type Request,
  type RequestHandler,
  type Response,
} from 'express';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { catchError, of, take } from 'rxjs';
import { describe, expect, it } from 'vitest';
import { epochMs } from '../../../../lambda/core/time.ts';
import { MAX_FORWARDED_BYTES } from '../../../../lambda/extensions/postgres/route/body-limit.ts';
import { createNodeRoute } from '../../../../lambda/extensions/postgres/route/node-route.ts';
import type { SqlWarning } from '../../../../lambda/extensions/postgres/transaction/warnings.ts';
import { afterCommit, nestInterceptor } from '../../../../lambda/postgres.ts';
import { BODY, SECRET, summaryOf } from '../../../support/postgres/ambient/forwarded.ts';
import { useServers } from '../../../support/postgres/conformance.ts';
import { createGate, runSql } from '../../../support/postgres/fixture.ts';
import { aNodeApplication, deliver, headersFor, post } from './application.ts';
import {
  listen,
  type PagesResponse,
  serveExpress,
  serveFastify,
  serveNest,
  servePages,
  type Wrap,
} from './frameworks.ts';

const servers = useServers();
const type = 'application/json';
const CONSUMED = '500 misconfigured body-consumed';

type Work = () => Promise<void>;

const passOn: RequestHandler = (_req, _res, next) => next();

const warningsOf = ({ headers }: globalThis.Response) => headers.get('oncehook-warnings');

describe('Express', () => {
  const echo = (req: Request, res: Response) => res.send(req.body);

  it.each([
    ['express.raw()', express.raw({ type }), '200 applied'],
    ['express.text()', express.text({ type }), '200 applied'],
    [
      'express.json() that keeps req.rawBody',
      express.json({ verify: (req, _res, rawBody) => Object.assign(req, { rawBody }) }),
      '200 applied',
    ],
    ['express.json()', express.json(), CONSUMED],
  ])('applies the event after %s only if that parser keeps the raw body', async (_what, parser, summary) => {
    const { wrap } = await aNodeApplication(servers());

    expect(await deliver(await serveExpress((app) => app.post('/webhook', parser, wrap(echo))))).toBe(summary);
  });

  it('rejects a changed body with the reason "altered" when express.raw() has read it first', async () => {
    const { wrap } = await aNodeApplication(servers());
    const url = await serveExpress((app) => app.post('/webhook', express.raw({ type }), wrap(echo)));

    const response = await fetch(url, { method: 'POST', headers: headersFor(BODY), body: '{}' });

    expect(summaryOf(response)).toBe('401 rejected altered');
  });

  it('can wrap a whole router, so that its body parser runs inside db.nodeRoute', async () => {
    const { wrap } = await aNodeApplication(servers());
    const router = express.Router().post('/', express.json(), echo);

    const response = await post(await serveExpress((app) => app.use('/webhook', wrap(router))));

    expect([summaryOf(response), await response.text()]).toEqual(['200 applied', BODY]);
  });

  it('rolls back on next(error), although error middleware would respond with 200', async () => {
    const { wrap, create, ids, logs } = await aNodeApplication(servers());
    const handler: RequestHandler = (_req, _res, next) => void create('a').then(() => next(new Error('declined')));

    expect(await deliver(await serveExpress((app) => app.post('/webhook', wrap(handler))))).toBe('500 rolled-back');
    expect([await ids(), logs]).toEqual([[], [expect.stringContaining('declined')]]);
  });

  it.each([undefined, 'route'])('includes the handler that follows next(%s) in the transaction', async (signal) => {
    const { wrap, create, ids } = await aNodeApplication(servers());
    const url = await serveExpress((app) => {
      app.post(
        '/webhook',
        wrap((_req: Request, _res: Response, next: NextFunction) => next(signal)),
      );
      app.post('/webhook', (_req, res) => create('a').then(() => res.sendStatus(409)));
    });

    expect([await deliver(url), await ids()]).toEqual(['409 rolled-back', []]);
  });

  describe.each<[string, (wrap: Wrap, work: Work) => RequestHandler[], string | null, 'rolls back' | 'commits']>([
    [
      'is reached through next()',
      (wrap, work) => [wrap(passOn), (_req, res) => work().then(() => res.end())],
      'unobserved-handler',
      'rolls back',
    ],
    [
      'is in a wrapped router with its own error middleware',
      (wrap, work) => {
        const acknowledge: ErrorRequestHandler = (_error, _req, res, _next) => res.end();
        const router = express.Router().post('/webhook', (_req, res) => work().then(() => res.end()));
        return [wrap(router.use(acknowledge))];
      },
      null,
      'rolls back',
    ],
    [
      'follows one that has already responded',
      (wrap, work) => [wrap(((_req, res, next) => res.end() && next()) satisfies RequestHandler), () => work()],
      'outside-query',
      'commits',
    ],
    [
      'responds first, inside a helper that returns no promise',
      (wrap, work) => [wrap(((_req, res, next) => void (res.end() && work().catch(next))) satisfies RequestHandler)],
      'outside-query',
      'commits',
    ],
  ])('a handler that %s', (_what, handlersOf, healthyWarning, onFailure) => {
    /** The handler writes, calls an API that responds only after a round trip to the database, and writes again. */
    async function warningsAfter(callApi: () => unknown, ignoreWarnings: readonly SqlWarning[] = []) {
      const { deps, create, logs, ids } = await aNodeApplication(servers());
      const connection = { ...deps.connection, ignoreWarnings };
      const wrap: Wrap = (handler) => createNodeRoute({ ...deps, connection }, handler, { secret: SECRET });
      const work = async (): Promise<void> => {
        await create('credit');
        await runSql(servers(), 'select');
        await callApi();
        await create('plan');
      };
      const url = await serveExpress((app) => app.post('/webhook', ...handlersOf(wrap, work)));
      const response = await post(url);
      return { summary: summaryOf(response), warnings: warningsOf(response), logs, ids: await ids() };
    }

    const decline = () => Promise.reject(new Error('declined'));
    const FAILED = {
      'rolls back': {
        summary: '500 rolled-back',
        warnings: null,
        logs: [expect.stringMatching(/rolled back.*handler-error/), expect.stringContaining('declined')],
        ids: [],
      },
      commits: {
        summary: '200 applied',
        warnings: 'handler-error',
        logs: [expect.stringMatching(/handler-error.*shop#evt_1.*declined/)],
        ids: ['credit'],
      },
    };

    it(`${onFailure} its first write if it fails, and the log has the error`, async () => {
      expect(await warningsAfter(decline)).toEqual(FAILED[onFailure]);
    });

    it('commits its first write if it fails and handler-error is ignored', async () => {
      const expected = { summary: '200 applied', warnings: null, logs: [], ids: ['credit'] };

      expect(await warningsAfter(decline, ['handler-error'])).toEqual(expected);
    });

    it('commits if it succeeds', async () => {
      expect(await warningsAfter(() => {})).toMatchObject({ summary: '200 applied', warnings: healthyWarning });
    });
  });

  it('reports a handler that is still running after the response, and logs its later error', async () => {
    const { wrap, logs } = await aNodeApplication(servers());
    const api = Promise.withResolvers<void>();
    const router = express.Router().post('/webhook', (_req, res) => res.end() && api.promise);
    const url = await serveExpress((app) => app.post('/webhook', wrap(router)));

    const response = await post(url, { deadline: epochMs(Date.now() + 200) });
    api.reject(new Error('declined'));

    expect(warningsOf(response)).toBe('early-response');
    await expect.poll(() => logs.at(-1)).toMatch(/handler-error.*shop#evt_1.*declined/);
  });

  it('does not warn if the handler calls next() after it has responded', async () => {
    const { wrap } = await aNodeApplication(servers());
    const handler: RequestHandler = (_req, res, next) => res.end() && next();

    const response = await post(await serveExpress((app) => app.post('/webhook', wrap(handler), () => {})));

    expect([summaryOf(response), warningsOf(response)]).toEqual(['200 applied', null]);
  });

  it('keeps headers set by earlier middleware when COMMIT fails, and shows that middleware the final 500', async () => {
    const { wrap, violateAtCommit } = await aNodeApplication(servers());
    const logged = Promise.withResolvers<number>();
    const url = await serveExpress((app) => {
      app.use((_req, res, next) => {
        res.set('x-request-id', '7').on('finish', () => logged.resolve(res.statusCode));
        next();
      });
      app.post(
        '/webhook',
        wrap((_req: Request, res: Response) => res.sendStatus(200) && violateAtCommit()),
      );
    });

    expect([(await post(url)).headers.get('x-request-id'), await logged.promise]).toEqual(['7', 500]);
  });

  it("passes a direct request's error to error middleware", async () => {
    const { wrap } = await aNodeApplication(servers(), { allowDirect: true });
    const wrapped = wrap((_req: unknown, _res: unknown, _next: unknown) => JSON.parse(''));
    // Like Express 4, this ignores the handler's promise.
    const url = await serveExpress((app) => app.post('/webhook', (...args) => void wrapped(...args)));

    expect(await (await fetch(url, { method: 'POST' })).json()).toEqual({ ok: false });
  });
});

describe('Fastify', () => {
  type Handler = (this: FastifyInstance, request: FastifyRequest, reply: FastifyReply) => unknown;

  async function aRoute(respond: (reply: FastifyReply) => unknown, configure = (_app: FastifyInstance): unknown => 0) {
    const application = await aNodeApplication(servers());
    const handler: Handler = async function (_request, reply) {
      await application.create(this.getDecorator('account'));
      return respond(reply);
    };
    const url = await serveFastify((app) => {
      app
        .decorate('account', 'a')
        .addContentTypeParser(type, { parseAs: 'buffer' }, (_request, body, done) => done(null, body));
      configure(app);
      app.post('/webhook', application.wrap(handler));
    });
    return { ...application, url };
  }

  describe.each([
    ['without hooks', undefined],
    [
      'with an asynchronous onSend hook',
      (app: FastifyInstance) => app.addHook('onSend', () => new Promise<void>((resolve) => setImmediate(resolve))),
    ],
  ])('an application %s', (_hooks, configure) => {
    it.each<[string, (reply: FastifyReply) => unknown, string]>([
      ['awaits reply.send()', async (reply) => void (await reply.send('ok')), 'ok'],
      ['returns the reply', (reply) => reply.send('ok'), 'ok'],
      ['returns a value', () => ({ received: true }), '{"received":true}'],
      ['returns a stream', () => Readable.from(['o', 'k']), 'ok'],
      ['returns nothing', () => undefined, ''],
    ])('commits a handler that %s', async (_what, respond, body) => {
      const { url, ids } = await aRoute(respond, configure);

      const response = await post(url);

      expect([summaryOf(response), await response.text(), await ids()]).toEqual(['200 applied', body, ['a']]);
    });
  });

  it.each<[string, (reply: FastifyReply) => unknown]>([
    ['sends an error', (reply) => reply.send(new Error())],
    ['returns an error', () => new Error()],
  ])('rolls back a handler that %s, although the error handler would respond with 200', async (_what, respond) => {
    const { url, ids } = await aRoute(respond);

    expect([await deliver(url), await ids()]).toEqual(['500 rolled-back', []]);
  });

  it('reports a body that the default parser has consumed', async () => {
    const { url } = await aRoute(
      () => 'ok',
      (app) => {
        app.removeContentTypeParser(type);
        app.addContentTypeParser(type, { parseAs: 'string' }, app.getDefaultJsonParser('error', 'error'));
      },
    );

    expect(await deliver(url)).toBe(CONSUMED);
  });

  it('sends what a handler returns for a direct request', async () => {
    const { wrap } = await aNodeApplication(servers(), { allowDirect: true });
    const url = await serveFastify((app) =>
      app.post(
        '/webhook',
        wrap((_request: unknown, _reply: unknown) => 'ok'),
      ),
    );

    expect(await (await fetch(url, { method: 'POST' })).text()).toBe('ok');
  });
});

describe('NestJS', () => {
  async function aRoute(finish: () => unknown, interceptors = [nestInterceptor]) {
    const app = await aNodeApplication(servers());
    @Controller()
    class WebhookController {
      @Post('webhook')
      @UseGuards({ canActivate: () => app.create('guard').then(() => true) })
      async handle(@Req() req: RawBodyRequest<Request>) {
        await app.create(String(req.rawBody));
        return finish();
      }
    }
    return { ...app, url: await serveNest(app.wrap, WebhookController, { interceptors }) };
  }

  it('commits the writes of a guard and of a controller that returns a value', async () => {
    const { url, ids } = await aRoute(() => ({ received: true }));

    const response = await post(url);

    expect([summaryOf(response), await response.json()]).toEqual(['201 applied', { received: true }]);
    expect(warningsOf(response)).toBeNull();
    expect([await deliver(url), await ids()]).toEqual(['200 already-applied', ['guard', BODY]]);
  });

  it('rolls back the writes if the controller throws, although the exception filter responds with 200', async () => {
    const { url, ids } = await aRoute(() => Promise.reject(new BadRequestException()));

    expect([await deliver(url), await ids()]).toEqual(['500 rolled-back', []]);
  });

  it('warns without nestInterceptor, because an exception filter may have sent the response', async () => {
    const { url } = await aRoute(() => Promise.reject(new BadRequestException()), []);

    expect(warningsOf(await post(url))).toBe('unobserved-handler');
  });

  it.each([
    ['fails', () => Promise.reject(new Error('declined')), '500 rolled-back'],
    ['succeeds', () => 'ok', '201 applied'],
  ])(
    'reports whether a controller %s behind an interceptor that catches its errors',
    async (_what, finish, summary) => {
      const { wrap } = await aNodeApplication(servers());
      @Controller()
      @UseInterceptors({ intercept: (_context, next) => next.handle().pipe(catchError(() => of({ ok: false }))) })
      class WebhookController {
        @Post('webhook')
        async handle() {
          return finish();
        }
      }

      const response = await post(await serveNest(wrap, WebhookController));

      expect([summaryOf(response), warningsOf(response)]).toEqual([summary, null]);
    },
  );

  it("commits if an outer interceptor takes only the controller's first value", async () => {
    const { wrap } = await aNodeApplication(servers());
    @Controller()
    class WebhookController {
      @Post('webhook')
      @UseInterceptors({ intercept: (_context, next) => next.handle().pipe(take(1)) }, nestInterceptor)
      handle() {}
    }

    expect(await deliver(await serveNest(wrap, WebhookController))).toBe('201 applied');
  });
});

it('db.nodeRoute rejects a request whose body the Next.js Pages Router has already parsed', async () => {
  const { wrap } = await aNodeApplication(servers());
  const handler = wrap((_req: unknown, res: PagesResponse) => res.end());

  expect(await deliver(await servePages(handler, undefined))).toBe(CONSUMED);
});

describe('node:http', () => {
  it('stops reading a body that is larger than forward can send', async () => {
    const { wrap } = await aNodeApplication(servers());
    const wrapped = wrap((_req: unknown, _res: unknown) => {});
    const result = Promise.withResolvers<[number, unknown, number]>();
    const url = await listen(
      (req, res) =>
        void wrapped(req, res).then(() =>
          result.resolve([res.statusCode, res.getHeader('connection'), req.readableLength]),
        ),
    );
    const megabyte = Buffer.alloc(1024 * 1024);

    const sent = request(url, { method: 'POST', headers: headersFor(BODY) }).on('error', () => {});
    Readable.from(Array.from({ length: 300 }, () => megabyte)).pipe(sent);

    const [status, connection, bufferedBytes] = await result.promise;
    expect([status, connection]).toEqual([401, 'close']);
    expect(bufferedBytes).toBeLessThan(MAX_FORWARDED_BYTES + megabyte.length);
  });

  it('finishes without running the handler if the client disconnects during the upload', async () => {
    const { wrap, records } = await aNodeApplication(servers());
    const wrapped = wrap((_req: unknown, res: { end(): void }) => res.end());
    const done = Promise.withResolvers<number>();
    const url = await listen((req, res) => {
      void wrapped(req, res).then(() => done.resolve(res.statusCode), done.reject);
      sent.destroy();
    });

    const sent = request(url, { method: 'POST', headers: headersFor(BODY) });
    sent.write('{');
    await once(sent, 'error');

    expect([await done.promise, await records()]).toEqual([401, []]);
  });

  it('rolls back at once if the client disconnects before the handler can read the body', async () => {
    const { wrap, pool, logs } = await aNodeApplication(servers());
    const wrapped = wrap((req: IncomingMessage, res: ServerResponse) => void req.resume().on('end', () => res.end()));
    const done = Promise.withResolvers<number>();
    const url = await listen((req, res) => {
      pool.once('acquire', () => req.destroy());
      void wrapped(req, res).then(() => done.resolve(res.statusCode), done.reject);
    });

    await post(url).catch(() => {});

    expect([await done.promise, logs]).toEqual([500, [expect.stringContaining('connection closed')]]);
  });

  it("runs a req.on('end') listener in the transaction, even if the event is emitted from another async context", async () => {
    const { wrap, create, ids } = await aNodeApplication(servers());
    const gate = createGate();
    const wrapped = wrap((req: IncomingMessage, res: ServerResponse) => {
      req.on('end', () => create('a').then(() => res.writeHead(500).end()));
      return gate.pass();
    });
    const url = await listen(async (req, res) => {
      void wrapped(req, res);
      await gate.reached;
      req.resume();
      gate.open();
    });

    expect([await deliver(url), await ids()]).toEqual(['500 rolled-back', []]);
  });

  it('warns about next() after the response in a framework whose later handlers it cannot see', async () => {
    const { wrap } = await aNodeApplication(servers());
    const wrapped = wrap((_req: IncomingMessage, res: ServerResponse, next: () => void) => res.end() && next());

    const response = await post(await listen((req, res) => void wrapped(req, res, () => {})));

    expect(warningsOf(response)).toBe('unobserved-handler');
  });

  it('runs afterCommit before the response leaves, and sends warnings with it', async () => {
    const { wrap, create, ids } = await aNodeApplication(servers());
    let seen: unknown;
    const wrapped = wrap(async (_req: IncomingMessage, res: ServerResponse) => {
      res.writeHead(202).end();
      await afterCommit(async () => {
        seen = [await ids(), res.socket?.bytesWritten];
      });
      await create('a');
    });

    const response = await post(await listen((req, res) => void wrapped(req, res)));

    expect([summaryOf(response), seen]).toEqual(['202 applied', [['a'], 0]]);
    expect([...response.headers.values()]).toContainEqual(expect.stringContaining('early-response'));
  });

  it.each([
    ['an object', { 'x-tag': ['a', 'b'] }],
    ['a flat list', ['x-tag', 'a', 'x-tag', 'b']],
  ])('keeps headers that writeHead gets as %s', async (_what, headers) => {
    const { wrap } = await aNodeApplication(servers());
    const wrapped = wrap((_req: IncomingMessage, res: ServerResponse) => res.writeHead(200, 'OK', headers).end());

    expect((await post(await listen((req, res) => void wrapped(req, res)))).headers.get('x-tag')).toBe('a, b');
  });

  it('throws an error that recommends db.route when the handler is called with a Fetch API request', async () => {
    const { wrap } = await aNodeApplication(servers());

    await expect(wrap((_request: unknown) => {})(new Request('http://127.0.0.1'))).rejects.toThrow(/use db\.route/);
  });
});
