/**
 * Keeps a repair from reaching anything outside this process, and notices when it tries. The guards prevent mistakes,
 * and are no sandbox: `node:sqlite`, for example, passes them.
 */
import { AsyncLocalStorage, createHook } from 'node:async_hooks';
import { Socket as UdpSocket } from 'node:dgram';
import { subscribe } from 'node:diagnostics_channel';
import dns from 'node:dns';
import type { ClientRequest } from 'node:http';
import { syncBuiltinESMExports } from 'node:module';
import { Socket } from 'node:net';
import { setImmediate } from 'node:timers/promises';
import { fieldsOf } from '../../../lambda/core/unknown-value.ts';
import { userSecretVariable, userTableVariable } from '../../../lambda/environment.ts';

/**
 * Remembers a refusal, because code that catches its error takes a path that the real repair would not. Each reason
 * completes the sentence "The code …".
 */
export interface Refusals {
  note(why: string): void;
  /** Like `note`, for something that is wrong in a real repair too. */
  noteMistake(why: string): void;
  /** Notes the reason, and throws. */
  refuse(why: string): never;
  /** Returns the first reason since the last call. */
  take(): Refusal | undefined;
}

interface Refusal {
  readonly why: string;
  readonly isMistake: boolean;
}

export function createRefusals(): Refusals {
  const reasons: Refusal[] = [];
  const note = (why: string): void => {
    reasons[0] ??= { why, isMistake: false };
  };
  return {
    note,
    noteMistake(why) {
      reasons[0] ??= { why, isMistake: true };
    },
    refuse(why) {
      note(why);
      throw new Error(`A dry run refuses code that ${why}.`);
    },
    take: () => reasons.pop(),
  };
}

/** @param allowed The one endpoint that still accepts connections. */
export function guardNetwork({ refuse }: Refusals, allowed: URL): void {
  const refuseNetwork = (): never => refuse('uses the network');
  const { connect } = Socket.prototype;
  Socket.prototype.connect = function (this: Socket, ...args: unknown[]) {
    // `net.connect` passes its arguments as one array.
    const { host, port } = fieldsOf(args.flat()[0]);
    if (host !== allowed.hostname || String(port) !== allowed.port) refuseNetwork();
    return Reflect.apply(connect, this, args);
  };
  Object.assign(UdpSocket.prototype, { bind: refuseNetwork, connect: refuseNetwork, send: refuseNetwork });
  for (const api of [dns, dns.promises, dns.Resolver.prototype, dns.promises.Resolver.prototype]) {
    for (const name of Object.getOwnPropertyNames(api))
      if (/^(lookup|resolve|reverse)/.test(name)) Reflect.set(api, name, refuseNetwork);
  }
  syncBuiltinESMExports();
  // An addon, such as a native database driver, would open its own sockets.
  process.dlopen = () => refuse('loads a native addon');
}

/**
 * Refuses `secret()`, and a key of `tables` that is not deployed. Both read a variable first. This process has no
 * variable of a secret, so code that copies the whole environment is not refused.
 */
export function guardVariables({ refuse }: Refusals): void {
  const [secret, table] = [userSecretVariable(''), userTableVariable('')];
  for (const name of Object.keys(process.env)) if (name.startsWith(secret)) delete process.env[name];
  process.env = new Proxy(process.env, {
    get(variables, name) {
      const [text, value] = [String(name), Reflect.get(variables, name)];
      if (text.startsWith(secret)) refuse(`reads the secret ${text.slice(secret.length)}`);
      if (text.startsWith(table) && value === undefined)
        refuse(`uses tables.${text.slice(table.length)}, which is not deployed`);
      return value;
    },
    // By default, an assignment would define a property, which `process.env` rejects.
    set: (variables, name, value) => Reflect.set(variables, name, value),
  });
}

/**
 * Returns a function that waits for the calls that a handler did not await. Otherwise their writes would count for a later
 * event, or be missing from a complete plan. On Lambda, such a write may or may not happen.
 */
export function watchLateCalls({ noteMistake }: Refusals, allowed: URL): () => Promise<void> {
  const open = new Set<ClientRequest>();
  subscribe('http.client.request.created', (message) => {
    // Node.js documents this channel's message, but does not type it.
    const { request } = message as { readonly request: ClientRequest };
    if (request.path === allowed.pathname) open.add(request.once('close', () => open.delete(request)));
  });
  // An SDK client reads its configuration files before its first request.
  const isBusy = (): boolean =>
    process.getActiveResourcesInfo().some((type) => /^(FSReq|CloseReq|Immediate)/.test(type));
  return async () => {
    do {
      await setImmediate();
      if (open.size > 0) noteMistake('does not await a request to DynamoDB');
      await Promise.all([...open].map((request) => new Promise((resolve) => request.once('close', resolve))));
    } while (isBusy());
  };
}

/**
 * Returns a function that runs a task, and notes if it leaves a timer that would keep the process alive. A library's
 * background timers usually do not. The timer's callback may write, and may be due long after the dry run.
 */
export function watchTimers({ noteMistake }: Refusals): <Result>(task: () => Promise<Result>) => Promise<Result> {
  // The timers of the import and of earlier events start and end at any time, so they must not count.
  const started = new AsyncLocalStorage<NodeJS.Timeout[]>();
  createHook({
    init(_id, type, _trigger, resource) {
      if (type === 'Timeout') started.getStore()?.push(resource as NodeJS.Timeout);
    },
  }).enable();
  const count = (): number => process.getActiveResourcesInfo().filter((type) => type === 'Timeout').length;
  return async (task) => {
    const timers: NodeJS.Timeout[] = [];
    const result = await started.run(timers, task);
    // A timer does not say whether it has ended, but unreferencing lowers the count only if it has not. It still fires.
    const before = count();
    for (const timer of timers) timer.unref();
    if (count() < before) noteMistake('returns with a timer still running');
    return result;
  };
}

const DENIALS: ReadonlyMap<unknown, string> = new Map([
  ['FileSystemWrite', 'writes a file'],
  ['ChildProcess', 'starts a program'],
  ['WorkerThreads', 'starts a thread'],
]);

/**
 * Notes what Node's `--permission` denies, even if the error is caught. Node.js has no hook for that, but it assigns
 * `permission` to each such error.
 *
 * @see https://nodejs.org/api/permissions.html#permission-model
 */
export function noticeDenials({ note }: Refusals): void {
  Object.defineProperty(Error.prototype, 'permission', {
    configurable: true,
    set(value: unknown) {
      const why = DENIALS.get(value);
      if (why !== undefined) note(why);
      Object.defineProperty(this, 'permission', { value, configurable: true, enumerable: true, writable: true });
    },
  });
}
