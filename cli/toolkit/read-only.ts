import { UserError } from '../../lambda/core/user-error.ts';
import { hasKind } from '../base/cli-error.ts';

/** Awaits a step that a read-only command shares with writing ones, and drops their assurance from its error. */
export const readOnly = <Result>(step: Promise<Result>): Promise<Result> =>
  step.catch((error: unknown) => {
    throw hasKind(error, 'nothing-changed') ? new UserError(error.problem) : error;
  });
