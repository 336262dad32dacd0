import { UserError } from '../core/user-error.ts';
import { userTableVariable } from '../environment.ts';

/**
 * Table names by their keys in the construct's `tables` prop. Augment this interface to type the keys.
 *
 * @example
 * declare module 'oncehook' {
 *   interface Tables {
 *     readonly orders: string;
 *   }
 * }
 */
export interface Tables {
  readonly [key: string]: string;
}

/**
 * The names of the tables in the construct's `tables` prop: `TableName: tables.orders`. Outside Lambda, the name is the key.
 *
 * @throws In Lambda, if the key is unknown.
 */
export const tables: Tables = new Proxy(Object.create(null), { get: (_none, key) => nameOf(String(key)) });

function nameOf(key: string): string {
  const name = process.env[userTableVariable(key)];
  if (name !== undefined) return name;
  if (process.env['AWS_LAMBDA_FUNCTION_NAME'] === undefined) return key;
  throw new UserError(`unknown table ${key}: add it to the \`tables\` prop of the construct`);
}
