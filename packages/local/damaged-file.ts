import { dirname } from 'node:path';
import { UserError } from '../../lambda/core/user-error.ts';

/** Of the folder that keeps data between runs. It may hold secrets, so that nothing of it is repeated. */
export const damagedFile = (file: string): UserError =>
  new UserError(`${file} cannot be read: remove ${dirname(file)}, or choose another with --data DIR`);
