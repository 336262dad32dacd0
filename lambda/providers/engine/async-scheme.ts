import { UserError } from '../../core/user-error.ts';
import type { AsyncInput, CodeScheme } from './code-scheme.ts';
import { USER_CHOSEN_SECRET } from './define-preset.ts';
import type { Verification } from './scheme.ts';

/** Options of {@link asyncScheme}. By default no header is required, and a secret is text of at least 14 bytes. */
export interface AsyncSchemeOptions extends Partial<Omit<CodeScheme, 'kind' | 'verify' | 'verifyAsync'>> {
  /**
   * Resolves to `verified`, optionally with the decoded `payload`, or to `rejected`, which gets 401. Throw when there is
   * no verdict, for example because the keys cannot be fetched: the response is 503. Of the error's message, only an
   * IAM denial is logged.
   */
  readonly verify: (input: AsyncInput) => Promise<Verification>;
}

/** A scheme for `definePreset` that may do I/O, typically by calling the provider's own verifier. */
export function asyncScheme({ verify, ...options }: AsyncSchemeOptions): CodeScheme {
  if (typeof verify !== 'function') throw new UserError('asyncScheme() needs a verify function');
  return {
    kind: 'code',
    requires: [],
    secret: USER_CHOSEN_SECRET,
    ...options,
    verifyAsync: verify,
    verify() {
      throw new UserError('This scheme is asynchronous. Call verifyAsync.');
    },
  };
}
