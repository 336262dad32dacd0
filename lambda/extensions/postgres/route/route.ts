/** `db.route`: the wrapper for Fetch API handlers. */
import { UserError } from '../../../core/user-error.ts';
import type { RouteDeps } from './apply-once.ts';
import { MAX_FORWARDED_BYTES } from './body-limit.ts';
import { type RouteOptions, readRouteOptions } from './options.ts';
import { createProtocol } from './protocol.ts';

export type { RouteDeps };

/**
 * Keeps each clone alive, because some Node.js releases cancel a body when its clone is garbage-collected:
 * https://github.com/nodejs/undici/issues/4150
 */
const clones = new WeakMap<Request, unknown>();

/** Reads the body and leaves it for the route. */
async function peekBody(request: Request): Promise<Uint8Array> {
  if (request.bodyUsed) return new Uint8Array();
  const clone = request.clone();
  clones.set(request, clone);
  const reader = clone.body?.getReader();
  const chunks: Uint8Array[] = [];
  for (let receivedBytes = 0; reader !== undefined && receivedBytes <= MAX_FORWARDED_BYTES;) {
    const { done, value } = await reader.read();
    if (done) break;
    chunks.push(value);
    receivedBytes += value.length;
  }
  return Buffer.concat(chunks);
}

/** Wraps a Fetch API handler. It receives the framework's own request object and other arguments. */
export function createRoute<Incoming extends Request, Rest extends unknown[]>(
  deps: RouteDeps,
  handler: (request: Incoming, ...rest: Rest) => Response | Promise<Response>,
  options: RouteOptions,
): (request: Incoming, ...rest: Rest) => Promise<Response> {
  if (typeof handler !== 'function') throw new UserError('db.route() takes a function: db.route(handler, { secret })');
  const protocol = createProtocol(deps, readRouteOptions(options));

  return async (request, ...rest) => {
    if (typeof request?.clone !== 'function') {
      throw new UserError(
        'The first argument of a db.route handler must be a Fetch API Request, such as c.req.raw in Hono. For a (req, res) handler, use db.nodeRoute.',
      );
    }
    const run = async () => handler(request, ...rest);
    const outcome = await protocol({
      header: (name) => request.headers.get(name),
      readBody: () => peekBody(request),
      isBodyConsumed: request.bodyUsed,
      run: () => run().catch(acceptThrownResponse).then(requireResponse),
    });
    return outcome === 'direct' ? run() : outcome;
  };
}

function requireResponse(returned: Response): Response {
  if (typeof returned?.ok !== 'boolean') throw new UserError('The route must return a Response.');
  return returned;
}

/**
 * Treats a thrown response like a returned one, as Remix does. A response with a URL came from `fetch` and reports a
 * failed call, so it is rethrown.
 */
function acceptThrownResponse(thrown: unknown): Response {
  if (thrown instanceof Response && !thrown.url) return thrown;
  throw thrown;
}
