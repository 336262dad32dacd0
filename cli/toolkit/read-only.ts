import { UserError } from '../../lambda/core/user-error.ts';

const ASSURANCE = ' Nothing was changed.';

/** Awaits a step that a read-only command shares with writing ones, and drops their assurance from its error. */
export const readOnly = <Result>(step: Promise<Result>): Promise<Result> =>
  step.catch((error: unknown) => {
    if (!(error instanceof UserError && error.message.endsWith(ASSURANCE))) throw error;
    throw new UserError(error.message.slice(0, -ASSURANCE.length));
  });
