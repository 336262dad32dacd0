import { withDenial } from '../core/errors.ts';
import { summarise } from '../core/outcome.ts';
import { valueAt } from '../core/unknown-value.ts';
import type { AsyncInput } from '../providers/engine/code-scheme.ts';
import type { Verification } from '../providers/engine/scheme.ts';

/** A verdict, or the reason why there is none. */
export type CodeVerdict = Verification | { readonly kind: 'key-unavailable'; readonly reason: string };

const unavailable = (what: string): CodeVerdict => ({ kind: 'key-unavailable', reason: `the verifier ${what}` });

/**
 * Runs a user's verifier. An error or a timeout does not show that the request is forged, so the provider is asked to
 * retry.
 */
export async function runAsyncVerifier(
  verify: (input: AsyncInput) => Promise<Verification | undefined>,
  input: AsyncInput,
): Promise<CodeVerdict> {
  if (input.signal.aborted) return unavailable('timed out');
  const timeout = new Promise<'timeout'>((resolve) => input.signal.addEventListener('abort', () => resolve('timeout')));
  try {
    const verdict = await Promise.race([verify(input), timeout]);
    if (verdict === 'timeout') return unavailable('timed out');
    return verdict?.kind === 'verified' || verdict?.kind === 'rejected'
      ? verdict
      : unavailable("returned neither kind: 'verified' nor kind: 'rejected'");
  } catch (error) {
    return unavailable(`threw ${nameOfThrown(error)}`);
  }
}

/** An error's name, code and any denial. The rest is omitted, because libraries put tokens and payloads in it. */
export function nameOfThrown(error: unknown): string {
  const code = valueAt(error, ['code']);
  const suffix = typeof code === 'string' && /^E[A-Z\d_]{2,60}$/.test(code) ? ` ${code}` : '';
  return withDenial(`${summarise(error).name}${suffix}`, error);
}
