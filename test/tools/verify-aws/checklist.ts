import { UserError } from '../../../lambda/core/user-error.ts';
import type { EndpointKind } from './account.ts';

/** Every check, in the order of the report. */
export const CHECKS = [
  'deployment',
  'wrong signature',
  'compressed delivery',
  'concurrent duplicates',
  'killed handler',
  'timed-out handler',
  'hanging handler',
  'consumer',
  'chain',
  'publish',
  'tenant',
  'TTL',
  'recorded window',
  'sweep policy',
  'operator policies',
  'parking',
  'doctor --deep',
  'second deployment',
  'changed path',
  'route settings',
  'pause across a deployment',
  'paused topic',
  'dedup hits in CloudWatch',
  "keeper's metric",
  'dashboard queries',
  'alarm expressions',
  'dead-letter alarm',
  'redrive',
  'schedule',
  'transaction conflicts',
  'final balances',
] as const;

export type CheckName = (typeof CHECKS)[number];

/** The checks that are not started on MiniStack. Any other check must pass there, unless it only measures AWS. */
const NOT_ON_MINISTACK: Readonly<Partial<Record<CheckName, string>>> = {
  'dedup hits in CloudWatch': 'MiniStack does not extract metrics from logs.',
  "keeper's metric": 'MiniStack does not extract metrics from logs.',
  'dashboard queries': 'MiniStack evaluates neither metric math nor the filters of log queries.',
  'alarm expressions': 'MiniStack does not evaluate metric math.',
  'dead-letter alarm': 'MiniStack has no metrics for queues.',
};

export interface CheckResult {
  readonly name: CheckName | 'cleanup';
  readonly verdict: 'pass' | 'fail' | 'not checked';
  /** What was observed, or why the check did not run or shows nothing. */
  readonly detail: string;
  readonly seconds?: number;
}

/** Returns what it observed, or why it could not run or shows nothing. @throws Error if the check fails. */
export type Check = () => Promise<string | { readonly notChecked: string }>;

export interface Checklist {
  /** Runs a check, unless one that it needs has not passed. It never throws. */
  run(name: CheckName, check: Check, needs?: readonly CheckName[]): Promise<void>;
  /** The result of every check, including those that never started. */
  results(): readonly CheckResult[];
}

export function ensure(condition: boolean, problem: string): asserts condition {
  if (!condition) throw new Error(problem);
}

export function describeError(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const name = error.name === 'Error' || error instanceof UserError ? '' : `${error.name}: `;
  return `${name}${error.message}${error.cause instanceof Error ? ` (${error.cause.message})` : ''}`;
}

export function createChecklist(
  endpoint: EndpointKind,
  signal: AbortSignal,
  onResult: (result: CheckResult) => void,
): Checklist {
  const results = new Map<CheckName, CheckResult>();
  const notChecked = (name: CheckName, detail: string): CheckResult => ({ name, verdict: 'not checked', detail });

  function obstacleTo(name: CheckName, needs: readonly CheckName[]): string | undefined {
    if (endpoint === 'MiniStack' && name in NOT_ON_MINISTACK) return NOT_ON_MINISTACK[name];
    if (signal.aborted) return 'The run was interrupted.';
    const missing = needs.find((each) => results.get(each)?.verdict !== 'pass');
    return missing && `It needs the check "${missing}" to pass.`;
  }

  async function perform(name: CheckName, check: Check): Promise<CheckResult> {
    const start = Date.now();
    const seconds = (): number => Math.round((Date.now() - start) / 1000);
    try {
      const detail = await check();
      if (typeof detail !== 'string') return notChecked(name, detail.notChecked);
      return { name, verdict: 'pass', detail, seconds: seconds() };
    } catch (error) {
      if (signal.aborted) return notChecked(name, 'The run was interrupted.');
      return { name, verdict: 'fail', detail: describeError(error), seconds: seconds() };
    }
  }

  return {
    async run(name, check, needs = []) {
      const obstacle = obstacleTo(name, needs);
      const result = obstacle === undefined ? await perform(name, check) : notChecked(name, obstacle);
      results.set(name, result);
      if (!signal.aborted) onResult(result);
    },
    results: () =>
      CHECKS.map((name) => results.get(name) ?? notChecked(name, obstacleTo(name, ['deployment']) ?? 'It never ran.')),
  };
}
