import { UserError } from '../../lambda/core/user-error.ts';

/** Whether an error's message is written for the user. Compares names, because the application has its own copy of each class. */
export const isExpectedError = (error: unknown): error is Error =>
  error instanceof Error && [UserError.prototype.name, 'OncehookError'].includes(error.name);
