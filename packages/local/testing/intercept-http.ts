/**
 * Pauses or fails the calls that a handler makes through `node:http` or `node:https`, as axios, got and the SDKs of AWS
 * and Stripe do. Node.js publishes each request in its caller's context before any of it is sent, so no module is patched.
 */
import { subscribe } from 'node:diagnostics_channel';
import { type ClientRequest, IncomingMessage, STATUS_CODES } from 'node:http';
import { Socket } from 'node:net';
import { beginCall, type CallFault, connectionReset, ERROR_BODY, nextTurn } from './calls.ts';
import { statusAt } from './fault.ts';

subscribe('http.client.request.created', (message) => {
  // Node.js documents this channel's message, but does not type it.
  const { request } = message as { readonly request: ClientRequest };
  const call = beginCall(() => ({
    method: request.method,
    // A request to a proxy has a whole URL as its path.
    url: request.path.startsWith('/') ? `http://${request.getHeader('host')}${request.path}` : request.path,
    awsTarget: request.getHeader('x-amz-target'),
  }));
  if (call === undefined) return;
  const closed = new Promise((resolve) => request.once('close', resolve));
  call.endsWith(call.fault === undefined ? closed : Promise.race([closed, inject(call.fault, request)]));
});

async function inject({ action, point, wait }: CallFault, request: ClientRequest): Promise<void> {
  const emit = request.emit.bind(request);
  const resume = point === 'before-call' ? suspendSending(request) : await suspendAtResponse(request);
  await wait();
  if (action === 'hold') return resume();

  // A client may add its listeners after an `await`, because a real failure never comes that soon.
  await nextTurn();
  // The client must not see how the real request ends.
  Object.assign(request, { emit: () => true }).destroy();
  if (action === 'disconnect') {
    emit('error', connectionReset());
    emit('close');
  } else {
    const response = buildResponse(request, statusAt(point)).once('end', () => emit('close'));
    emit('response', response);
  }
}

/** Queues what the client sends. Returns a function that sends it. */
function suspendSending(request: ClientRequest): () => void {
  const { write, end, flushHeaders } = request;
  const queued: (() => unknown)[] = [];
  const queue =
    (method: (...args: never[]) => unknown, result?: unknown) =>
    (...args: unknown[]) => {
      queued.push(() => Reflect.apply(method, request, args));
      return result;
    };
  Object.assign(request, { write: queue(write, true), end: queue(end, request), flushHeaders: queue(flushHeaders) });
  return () => {
    Object.assign(request, { write, end, flushHeaders });
    for (const send of queued) send();
  };
}

/** Queues the request's events from its response on. Resolves at the response, with a function that emits them. */
function suspendAtResponse(request: ClientRequest): Promise<() => void> {
  const { emit } = request;
  const queued: unknown[][] = [];
  const resume = (): void => {
    request.emit = emit;
    for (const event of queued) Reflect.apply(emit, request, event);
  };
  return new Promise((resolve) => {
    request.emit = (...event: unknown[]): boolean => {
      if (queued.length === 0 && event[0] !== 'response') return Reflect.apply(emit, request, event);
      queued.push(event);
      resolve(resume);
      return true;
    };
  });
}

function buildResponse(req: ClientRequest, statusCode: number): IncomingMessage {
  const response = Object.assign(new IncomingMessage(new Socket()), {
    req,
    statusCode,
    statusMessage: STATUS_CODES[statusCode],
    headers: { 'content-type': 'application/json' },
    rawHeaders: ['content-type', 'application/json'],
    complete: true,
  });
  response.push(ERROR_BODY);
  response.push(null);
  return response;
}
