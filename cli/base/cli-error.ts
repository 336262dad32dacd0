import { UserError } from '../../lambda/core/user-error.ts';

type CliErrorKind =
  /** AWS denied a request, because no policy allows it. */
  | 'not-granted'
  /** AWS denied a request, and attaching a policy would not help. */
  | 'blocked'
  | 'throttled'
  /** A command stopped before its first write. */
  | 'nothing-changed';

/** An error that other CLI code reacts to. That code reads `kind`, so the message can be reworded freely. */
export class CliError extends UserError {
  readonly kind: CliErrorKind;
  /** The message without its advice, for a caller that has better advice. */
  readonly problem: string;

  constructor(kind: CliErrorKind, problem: string, advice?: string) {
    super(advice === undefined ? problem : `${problem} ${advice}`);
    this.kind = kind;
    this.problem = problem;
  }
}

/** The error of a step that reading and writing commands share. `readOnly` omits its assurance. */
export const nothingChanged = (problem: string): CliError =>
  new CliError('nothing-changed', problem, 'Nothing was changed.');

/** Whether `error` is a `CliError` of one of these kinds. */
export const hasKind = (error: unknown, ...kinds: readonly CliErrorKind[]): error is CliError =>
  error instanceof CliError && kinds.includes(error.kind);
