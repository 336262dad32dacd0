import { type OptionRule, oneOf, readOptions, wholeNumber, withDefault } from '../../../core/options.ts';
import { UserError } from '../../../core/user-error.ts';

/** Options of `db.route` and `db.nodeRoute`. */
export interface RouteOptions {
  /**
   * The value of the secret that `forward` signs with, or several during a rotation. If none is set, requests fail but
   * the import does not, so that builds work.
   */
  readonly secret: string | undefined | readonly (string | undefined)[];
  /**
   * Passes requests that have no forwarding header to the route, with a warning, for cutover and rollback. They run
   * without a transaction and leave no record.
   * @default false
   */
  readonly allowDirect?: boolean | undefined;
  /**
   * The most transactions that the routes of this process run at once. Further requests wait up to three seconds, in
   * arrival order, and then get 503 and are retried without using an attempt. Keep it below the size of the pool.
   * @default 4
   */
  readonly maxConcurrency?: number | undefined;
}

/** Validated {@link RouteOptions}. `secret` has no empty entries. */
export interface RouteSettings {
  readonly secret: readonly string[];
  readonly allowDirect: boolean;
  readonly maxConcurrency: number;
}

/** Leaves most of pg's default ten connections to the application. */
const DEFAULT_CONCURRENCY = 4;

/** @throws UserError that lists the invalid options. */
export function readRouteOptions(options: unknown = {}, wrapper = 'db.route'): RouteSettings {
  const secret: OptionRule<readonly string[]> = {
    what: 'a string or a list of strings',
    isPrivate: true,
    read(given) {
      const secrets = [given].flat().filter((entry) => (entry ?? '') !== '');
      return secrets.every((entry) => typeof entry === 'string') ? secrets : undefined;
    },
  };
  const { problems, values } = readOptions(options, {
    secret: withDefault(secret, []),
    allowDirect: oneOf(false, true),
    maxConcurrency: withDefault(wholeNumber(1), DEFAULT_CONCURRENCY),
  });
  if (values !== undefined) return values;
  // Remove the hint about `oncehook secret set`, which applies only to code that runs in Lambda.
  throw new UserError(
    problems.map((problem) => `${wrapper}() ${problem.replace(/ Secrets are set.*/, '')}`).join('\n'),
  );
}
