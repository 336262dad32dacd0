/** How each family of frameworks calls a handler, and how the handler reports its result or an error. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { fieldsOf, memberAt } from '../../../core/unknown-value.ts';
import { UserError } from '../../../core/user-error.ts';
import { isErrorSignal } from './later-handlers.ts';

/** A handler with its `this` already bound. */
type Handler = (...args: unknown[]) => unknown;

/** Receives what a handler reports other than by returning or throwing. */
export interface HandlerListener {
  /** @param passOn Gives the error to the framework, which is needed if it is too late to roll back. */
  onError(error: unknown, passOn: () => void): void;
  /** The handler passed the request on to later middleware. */
  onNext(): void;
}

/** One call of a wrapped handler. */
export interface Invocation {
  readonly req: IncomingMessage;
  readonly res: ServerResponse;
  /** Calls the handler, and settles when its promise does. */
  callWrapped(listener: HandlerListener): Promise<void>;
  /** Calls the handler as the framework would have. The wrapper returns the result to the framework. */
  callDirectly(): unknown;
}

interface FastifyReply {
  readonly raw: ServerResponse;
  readonly sent: boolean;
  send(payload: unknown): unknown;
}

const hasMethod = (value: unknown, name: string): boolean => typeof memberAt(value, name) === 'function';
const isRequest = (value: unknown): value is IncomingMessage => hasMethod(value, 'unshift');
const isResponse = (value: unknown): value is ServerResponse => hasMethod(value, 'writeHead');
const isReply = (value: unknown): value is FastifyReply =>
  hasMethod(value, 'send') && isResponse(memberAt(value, 'raw'));

/** @throws UserError if `args` do not start with a request and a response. */
export function invocationOf(handler: Handler, args: readonly unknown[]): Invocation {
  const [request, response] = args;
  if (isRequest(request) && isResponse(response)) return { req: request, res: response, ...callConnect(handler, args) };
  const { raw } = fieldsOf(request);
  if (isRequest(raw) && isReply(response))
    return { req: raw, res: response.raw, ...callFastify(handler, args, response) };
  throw new UserError(
    'A db.nodeRoute handler must be called with a Node.js request and response. For a Fetch API route, use db.route.',
  );
}

type Calls = Pick<Invocation, 'callWrapped' | 'callDirectly'>;

/** Express, NestJS middleware, the Next.js Pages Router and `node:http`: `(req, res, next?)`. */
function callConnect(handler: Handler, args: readonly unknown[]): Calls {
  const [req, res, next, ...rest] = args;
  if (typeof next !== 'function') {
    return { callWrapped: async () => void (await handler(...args)), callDirectly: () => handler(...args) };
  }
  return {
    async callWrapped({ onError, onNext }) {
      // Error middleware is bypassed, because it could respond with a 2xx.
      const guardedNext = (signal?: unknown): unknown => {
        if (isErrorSignal(signal)) return onError(signal, () => next(signal));
        onNext();
        return next(signal);
      };
      await handler(req, res, guardedNext, ...rest);
    },
    callDirectly() {
      try {
        return handler(...args);
      } catch (error) {
        // Express 4 catches what a handler throws, but not the rejection that the wrapper would turn it into.
        return next(error);
      }
    },
  };
}

/**
 * Fastify sends the value that a handler returns. The wrapper sends that value itself, before the commit, because the
 * response status decides whether to commit.
 */
function callFastify(handler: Handler, args: readonly unknown[], reply: FastifyReply): Calls {
  return {
    async callWrapped({ onError }) {
      const send = reply.send.bind(reply);
      let hasSent = false;
      reply.send = (payload) => {
        hasSent = true;
        if (!(payload instanceof Error)) return send(payload);
        onError(payload, () => send(payload));
        return reply;
      };
      const returned = handler(...args);
      const isAsync = hasMethod(returned, 'then');
      const payload = await returned;
      if (!hasSent && !reply.sent && (isAsync || payload !== undefined)) reply.send(payload);
    },
    // Awaiting the reply keeps Fastify from responding for a handler that does so later, in a callback.
    callDirectly() {
      const returned = handler(...args);
      return returned === undefined ? reply : returned;
    },
  };
}
