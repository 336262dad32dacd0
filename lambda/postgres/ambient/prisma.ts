/**
 * Prisma sends every operation through `_executeRequest`, after query extensions and when it is awaited. Redirecting
 * there keeps lazy promises, the fluent API and extension methods as they are. It is not public, so `wrap` checks for it.
 */

import { UserError } from '../../core/user-error.ts';
import { memberAt } from '../adapters/intercept.ts';
import { sqlOf } from '../adapters/prisma.ts';
import { currentOutside, handlerScope } from '../transaction/scope.ts';
import {
  type Context,
  dispatch,
  type Library,
  nest,
  type Query,
  resolveBound,
  sendAmbient,
  sendBound,
} from './context.ts';

interface Operation {
  readonly transaction?: { readonly kind: string };
  readonly model?: string;
  readonly args?: unknown;
}

type Input = ((tx: unknown) => unknown) | readonly unknown[];
type Options = { readonly isolationLevel?: string } | undefined;

interface Prisma {
  readonly $parent?: Prisma;
  $extends(extension: object): Prisma;
  $disconnect(): Promise<void>;
  $transaction(input: Input, options: Options): Promise<unknown>;
  _executeRequest(operation: Operation): Promise<unknown>;
  /** On a transaction client, calls `send` with Prisma's handle for that transaction. */
  _createPrismaPromise(send: (transaction: { readonly kind: string }) => Promise<unknown>): PromiseLike<unknown>;
}

/** Ambient support for a Prisma client. */
export const PRISMA: Library<Prisma, Prisma> = {
  name: 'Prisma',
  isClient: (client) => '$extends' in client,
  isTransaction: (tx) => '$queryRawUnsafe' in tx,
  wrap(prisma, current) {
    if (!['_executeRequest', '_createPrismaPromise'].every((name) => typeof memberAt(prisma, name) === 'function')) {
      const version = memberAt(prisma, '_clientVersion') ?? '(unknown version)';
      throw new UserError(`ambient() does not support Prisma ${version}. Use a version from 5.11 to 7.10.`);
    }
    return redirect(prisma, {
      isInEvent: () => currentOutside() !== undefined || current() !== undefined,
      send: (query, outside) => sendAmbient(current(), query, outside),
      transaction: (client, input, options) =>
        dispatch(
          current(),
          (at) => runNested(client, at, input, options),
          () => client.$transaction(input, options),
        ),
    });
  },
  bind: (context) => bind(Object(context.transaction.client), context),
};

interface Target {
  /** Set for a transaction client. Extensions, such as one for read replicas, look for its handle on each operation. */
  readonly tx?: Prisma;
  isInEvent(): boolean;
  send(query: Query<Prisma, unknown>, outside: () => Promise<unknown>): Promise<unknown>;
  transaction(client: Prisma, input: Input, options: Options): Promise<unknown>;
}

function bind(prisma: Prisma, context: Context<Prisma>): Prisma {
  return redirect(prisma, {
    tx: context.transaction.tx,
    isInEvent: () => true,
    send: (query) => sendBound(context, query),
    transaction: async (client, input, options) => runNested(client, resolveBound(context), input, options),
  });
}

const runNested = (prisma: Prisma, context: Context<Prisma>, input: Input, options: Options): Promise<unknown> =>
  nest(context, options?.isolationLevel ?? '', async (nested) => {
    if (typeof input === 'function') return input(bind(prisma, nested));
    if (input.some((item) => Object(item)[Symbol.toStringTag] !== 'PrismaPromise')) {
      throw new UserError('$transaction takes an array of Prisma queries that have not been awaited.');
    }
    const results: unknown[] = [];
    const handle = await nested.transaction.tx._createPrismaPromise(async (transaction) => transaction);
    for (const query of input) results.push(await Object(query).requestTransaction(handle));
    return results;
  });

/** Copies `prisma`, with its extensions, so that its operations go to `target`. */
function redirect(prisma: Prisma, target: Target): Prisma {
  const copy = prisma.$extends({});
  if (target.tx !== undefined) copy._createPrismaPromise = target.tx._createPrismaPromise;
  copy._executeRequest = (operation) => {
    const outside = () => prisma._executeRequest(operation);
    // An operation of `$transaction([...])` on the unwrapped client must run in that transaction, so it is not
    // redirected.
    if (operation.transaction?.kind === 'batch') return outside();
    const sql = sqlOf(operation);
    const inside = (tx: Prisma) => {
      const send = async () =>
        await tx._createPrismaPromise((transaction) => tx._executeRequest({ ...operation, transaction }));
      // Track the statement here, because this call bypasses the query extension in which the adapter tracks
      // statements.
      return handlerScope()?.statements.track(send, sql) ?? send();
    };
    return target.send({ sql, inside, isInTransaction: operation.transaction !== undefined }, outside);
  };
  // Extension methods reach other models through `$parent`, which would be the unwrapped client.
  let parent: Prisma | undefined;
  Object.defineProperty(copy, '_appliedParent', { get: () => (parent ??= redirect(prisma.$parent ?? prisma, target)) });
  const members = {
    $transaction: (input: Input, options: Options) => target.transaction(prisma, input, options),
    // `$disconnect` is ignored during an event. Routes often end with this call, which would roll back their own event
    // and every concurrent one.
    $disconnect: async () => (target.isInEvent() ? undefined : prisma.$disconnect()),
    $extends() {
      throw new UserError('An ambient client cannot be extended. Wrap last: ambient(new PrismaClient(…).$extends(…)).');
    },
  };
  Object.assign(copy, members);
  // `$extends` drops `$on` and assigned properties, so fall back to the original. A proxy must return the original's
  // read-only `_extensions`.
  return new Proxy(prisma, {
    get: (_, name) => Reflect.get(name === '_extensions' ? prisma : copy, name) ?? Reflect.get(prisma, name),
  });
}
