/**
 * `oncehook/postgres` in the Edge runtime of Next.js and Vercel, which has no TCP sockets or Node.js modules. Middleware
 * often imports the application's database module, so nothing here fails on import: only running a transaction does.
 */
import { UserError } from './core/user-error.ts';
import type { Postgres } from './extensions/postgres/define.ts';
import type { nestInterceptor as nodeInterceptor } from './extensions/postgres/route/nest-interceptor.ts';
import type { Database } from './extensions/postgres/transaction/database.ts';

export { toJsonb } from './extensions/postgres/jsonb.ts';
export { schemaSql } from './extensions/postgres/transaction/schema.ts';

async function refuse(): Promise<never> {
  throw new UserError(
    "Oncehook cannot open a transaction in the Edge runtime, so the route was not run. Use the Node.js runtime for it: export const runtime = 'nodejs'.",
  );
}

const adapt = (): Database<never> => ({ transaction: refuse });

export {
  adapt as fromDrizzle,
  adapt as fromKysely,
  adapt as fromPg,
  adapt as fromPglite,
  adapt as fromPostgresJs,
  adapt as fromPrisma,
};

/** Returns `client`, because there is no transaction to join. */
export const ambient = <Client extends object>(client: Client): Client => client;

/** Runs `run` at once, as it does outside an event in Node.js. */
export async function afterCommit(run: () => unknown): Promise<void> {
  await run();
}

/** Runs `run` at once, as it does outside an event in Node.js. */
export const outsideTransaction = async <T>(run: () => T | PromiseLike<T>): Promise<T> => await run();

/** Passes every request on, as it does outside an event in Node.js. */
export const nestInterceptor: typeof nodeInterceptor = { intercept: (_context, next) => next.handle() };

/** Declares a database whose routes and handlers reject when they are called. */
export const postgres = (): Record<keyof Postgres<never>, () => unknown> => ({
  handler: () => refuse,
  consumer: () => refuse,
  route: () => refuse,
  nodeRoute: () => refuse,
  override: refuse,
});
