/** A handler that may bring its own store; see `process/store.ts`. */
interface WithStore<Store> {
  (...args: never[]): unknown;
  readonly oncehookStore?: Store | undefined;
}

/**
 * Returns the store that a handler commits to, or `undefined` for DynamoDB. The store is a property of the handler
 * because stores are bundled separately.
 */
export const storeOf = <Store extends { readonly name?: string }>(handler: WithStore<Store>): Store | undefined =>
  handler.oncehookStore;
