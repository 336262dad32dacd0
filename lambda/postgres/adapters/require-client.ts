import { UserError } from '../../core/user-error.ts';

/** @throws UserError with `usage` unless `client` has `member`. Never quotes the value, which may be a database URL. */
export function requireClient(client: unknown, member: string, usage: string): void {
  if (typeof client !== 'object' || client === null || !(member in client)) throw new UserError(usage);
}
