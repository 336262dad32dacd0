/**
 * Inspects a Prisma client's version and engine for `fromPrisma`, through internals, because Prisma has no public API
 * for them.
 */

import { fieldsOf, memberAt } from '../../../core/unknown-value.ts';
import { UserError } from '../../../core/user-error.ts';
import { namedError } from '../transaction/errors.ts';
import { ownScope } from '../transaction/scope.ts';
import { intercept } from './intercept.ts';
import { otherDatabase } from './require-client.ts';

function versionOf(prisma: object): { readonly major: number; readonly minor: number } {
  const [major = Number.NaN, minor = 0] = String(memberAt(prisma, '_clientVersion')).split('.').map(Number);
  return { major, minor };
}

/** @throws UserError for a client of another database, or one that is too old for its errors to be recognized. */
export function requireSupportedPrisma(prisma: object): void {
  const provider = memberAt(prisma, '_activeProvider');
  if (typeof provider === 'string' && /^(mysql|sqlite|sqlserver|mongodb)$/.test(provider)) {
    throw otherDatabase(`Prisma with the ${provider} provider`);
  }
  const { major, minor } = versionOf(prisma);
  // Versions 5.4 to 5.10 are still accepted if the client uses a driver adapter, which 5.4 introduced.
  if ((major < 5 || (major === 5 && minor < 11)) && memberAt(prisma, '_engineConfig', 'adapter') === undefined) {
    throw new UserError(`Oncehook does not support Prisma ${major}.${minor}. Upgrade to a version from 5.11 to 7.`);
  }
}

/** Whether the client uses the default engine of Prisma 5 and 6, and not `engineType = "client"`. */
export const hasRustEngine = (prisma: object): boolean =>
  versionOf(prisma).major < 7 && memberAt(prisma, '_engine', 'name') !== 'ClientEngine';

/** Whether the pool has one connection. The Rust engine reads the size of its own pool from the URL. */
export function hasOneConnection(prisma: object): boolean {
  const config = memberAt(prisma, '_engineConfig');
  const adapter = memberAt(config, 'adapter');
  if (adapter !== undefined) return memberAt(adapter, 'config', 'max') === 1;
  const urlIn = (sources: string) => memberAt(Object.values(fieldsOf(memberAt(config, sources)))[0], 'url');
  const declared = urlIn('inlineDatasources');
  const url =
    urlIn('overrideDatasources') ??
    memberAt(declared, 'value') ??
    process.env[String(memberAt(declared, 'fromEnvVar'))];
  return /[?&]connection_limit=1(&|$)/.test(String(url));
}

/**
 * Prisma 5 resolves a transaction whose `COMMIT` failed with an error that has no Prisma code. This throws that error, as
 * Prisma 6.19 does. The application's own transactions are unchanged.
 */
export function surfaceCommitErrors(engine: object): void {
  intercept(engine, 'transaction', (send: () => Promise<unknown>, [action]) => {
    if (action !== 'commit' || ownScope() === undefined) return send();
    return send().then((result) => {
      const message = memberAt(result, 'message');
      if (typeof message === 'string') throw namedError('PrismaClientUnknownRequestError', message);
      return result;
    });
  });
}
