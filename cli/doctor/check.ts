import { oneLine } from '../../lambda/core/user-error.ts';
import { isExpectedError } from '../base/expected-error.ts';

/** The result of one check. */
export interface Finding {
  readonly check: string;
  /**
   * `warn`: works but needs attention. `fail`: events may be rejected, lost or applied twice. `skip`: not checked, for a
   * reason that is not a problem.
   */
  readonly verdict: 'ok' | 'warn' | 'fail' | 'skip';
  readonly detail: string;
}

export const ok = (check: string, detail: string): Finding => ({ check, verdict: 'ok', detail });
export const warn = (check: string, detail: string): Finding => ({ check, verdict: 'warn', detail });
export const fail = (check: string, detail: string): Finding => ({ check, verdict: 'fail', detail });
export const skip = (check: string, detail: string): Finding => ({ check, verdict: 'skip', detail });

/** Runs a check, turning an expected error into a finding so that the other checks still run. */
export async function runCheck(
  check: string,
  find: (check: string) => Promise<readonly Finding[]>,
  onExpectedError: (check: string, detail: string) => Finding = fail,
): Promise<readonly Finding[]> {
  try {
    return await find(check);
  } catch (error) {
    if (!isExpectedError(error)) throw error;
    return [onExpectedError(check, oneLine(error))];
  }
}
