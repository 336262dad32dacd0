/** Uses of `HandlerWarning` that compiled with release 0.4.0. The type check is their test. */
import type { HandlerOptions, HandlerWarning } from '../../../lambda/oncehook.ts';
import type { Attempt } from '../../../lambda/testing.ts';

const OWNERS: Record<HandlerWarning, string> = {
  'error-result': 'billing',
  'rejected-work': 'platform',
  'unawaited-read': 'platform',
};

export const ownersOf = ({ warnings = [] }: Attempt) => warnings.map((warning) => OWNERS[warning]);

export const ignoring = (ignoreWarnings: readonly HandlerWarning[]): HandlerOptions => ({ ignoreWarnings });
