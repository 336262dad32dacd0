/** A handler that may bring its own store; see `process/store.ts`. */
interface WithStore<Store> {
  (...args: never[]): unknown;
  readonly oncehookStore?: Store | undefined;
}

/** The store that a handler commits to, or `undefined` for DynamoDB. Stores are bundled separately, so it is a property. */
export const storeOf = <Store extends { readonly name?: string }>(handler: WithStore<Store>): Store | undefined =>
  handler.oncehookStore;
