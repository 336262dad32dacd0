import { resolve } from 'node:path';
import { withoutAwsAccount } from '../without-aws-account.ts';

const root = resolve(import.meta.dirname, '../../..');

/** The environment variables that a machine may need to reach the npm registry. */
const TO_THE_REGISTRY = /^(NODE_EXTRA_CA_CERTS|SSL_CERT_(FILE|DIR)|(https?|no)_proxy|npm_config_(registry|cafile))$/i;

/** The variables that `.ci/run` sets to make programs faster. They change no result. */
export const tuning: NodeJS.ProcessEnv = Object.fromEntries(
  Object.entries(process.env).filter(([name]) => ['TMPDIR', 'NODE_COMPILE_CACHE', 'GOGC'].includes(name)),
);

/** Whether projects without a lockfile install today's releases, as they do in the weekly CI run. */
export const usesNewestPackages: boolean = process.env['NEWEST_PACKAGES'] === '1';

/**
 * Hides later releases from npm, so that they cannot fail an unrelated commit. Move the date forward when a project needs
 * a newer version.
 */
export const releaseCutoff: NodeJS.ProcessEnv = usesNewestPackages ? {} : { npm_config_before: '2027-01-09T05:00:00Z' };

/** A user's environment, with none of this repository's executables in PATH. */
export const usersEnvironment = {
  ...tuning,
  ...Object.fromEntries(Object.entries(process.env).filter(([name]) => TO_THE_REGISTRY.test(name))),
  PATH: (process.env['PATH'] ?? '')
    .split(':')
    .filter((place) => !place.startsWith(root))
    .join(':'),
  HOME: process.env['HOME'],
  ...withoutAwsAccount,
};
