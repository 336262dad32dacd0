import type { Stored } from './stored.ts';

/**
 * Payload types by topic. Augment this interface to type `work.emit` and the map of `onceConsumer`. Until you do, both
 * accept any topic.
 *
 * @example
 * declare module 'oncehook' {
 *   interface Topics {
 *     'receipt.requested': { account: string; amount: number };
 *   }
 * }
 */
// biome-ignore lint/suspicious/noEmptyInterface: users add its members
export interface Topics {}

/** The declared payloads by topic, or `Fallback` for every topic if there is no declaration. */
export type Payloads<Fallback> = [keyof Topics] extends [never] ? Record<string, Fallback> : Topics;

/** `Topic`, or `string` if there is no declaration, so that an interface which extends `Work` can narrow `emit` itself. */
export type IfDeclared<Topic> = [keyof Topics] extends [never] ? string : Topic;

/** The payloads as a consumer receives them. Without a declaration, each topic's handler may state its own type. */
// biome-ignore lint/suspicious/noExplicitAny: no other type suits both inline handlers and annotated ones
export type ConsumedPayloads = { [Topic in keyof Payloads<any>]: Stored<Payloads<any>[Topic]> };

/** Keeps a function from matching a map whose topics are all optional. Only object literals get an index signature. */
export interface NotAFunction {
  readonly [key: symbol]: unknown;
}
