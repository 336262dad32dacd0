import { UserError } from '../core/user-error.ts';
import { userTableVariable } from '../environment.ts';

/**
 * Names of tables by the keys under which the construct was given them. Where your compiler wants to know the keys, or to
 * let you know them, declare them once beside your sources:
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
 * The tables that the construct was given: `tables: { orders: this.orders }` there is `TableName: tables.orders` here. In a
 * deployed function that is the table's real name; outside of Lambda, in a test of a handler, it is the key.
 *
 * @throws UserError in a deployed function that has no such table.
 */
export const tables: Tables = new Proxy(Object.create(null), { get: (_none, key) => nameOf(String(key)) });

function nameOf(key: string): string {
  const name = process.env[userTableVariable(key)];
  if (name !== undefined) return name;
  if (process.env['AWS_LAMBDA_FUNCTION_NAME'] === undefined) return key;
  throw new UserError(`there is no table ${key}: give it to the construct, in \`tables\``);
}
