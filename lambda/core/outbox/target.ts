import type { DurationMs } from '../time.ts';

/** An external HTTP endpoint to which outbox messages are posted. */
export interface Target {
  readonly name: string;
  /** An `https` URL whose host is not on a private network. The resolved addresses are checked on each request. */
  readonly url: string;
  /** The topics that it subscribes to. Absent means all topics. */
  readonly topics: readonly string[] | undefined;
  /** The timeout for one request, from the DNS lookup to the response status. */
  readonly timeout: DurationMs;
}

/**
 * The name under which a target's signing secrets are stored. It cannot collide with a source name, which has no colon.
 */
export const secretNameOf = (target: string): string => `${SECRET_PREFIX}${target}`;

/** Returns the target that a secret name belongs to, or `undefined` for a source's secret. */
export const targetOfSecretName = (name: string): string | undefined =>
  name.startsWith(SECRET_PREFIX) ? name.slice(SECRET_PREFIX.length) : undefined;

const SECRET_PREFIX = 'deliver:';

/** Whether a source or target name is valid. A source's name is part of every inbox key. */
export const isName = (name: string): boolean => /^[a-z0-9-]{1,40}$/.test(name);
