/**
 * What each store outside DynamoDB can do. An inbox row keeps only its store's name, and can outlive the handler that
 * wrote it, so the capabilities are looked up by that name. No other code compares store names.
 */

/** The values of an inbox row's `store`. They are stored data. */
export type StoreName = 'postgres' | 'forward' | 'publish';

/** The capabilities that the attempt driver and the operator commands can rely on. */
export interface StoreCapabilities {
  /**
   * Whether the store can report that an event was committed, without applying it. The driver checks this before
   * parking.
   */
  readonly findsCommits: boolean;
  /** Whether the store's commit saves the event's outbox messages, which stay there until the driver publishes them. */
  readonly holdsMessages: boolean;
  /** Whether the store keeps the sequences of ordered events. Otherwise DynamoDB does. */
  readonly holdsSequences: boolean;
  /** Whether the store's commit checks the sequences. Otherwise the attempt locks the resource of an ordered event. */
  readonly checksOrder: boolean;
  /** The function that runs its handlers connects to a SQL database. */
  readonly usesSql: boolean;
  /** The error of an unfinished event whose rule now commits to another store. */
  readonly changedStoreAdvice: string;
}

const POSTGRES: StoreCapabilities = {
  findsCommits: true,
  holdsMessages: true,
  holdsSequences: true,
  checksOrder: true,
  usesSql: true,
  changedStoreAdvice:
    'a SQL handler may have applied this event, and the current handler cannot check. Restore the SQL handler and redrive, or, if oncehook_events has no row for the event, run inbox clear and redrive',
};

const FORWARD: StoreCapabilities = {
  findsCommits: false,
  holdsMessages: false,
  holdsSequences: false,
  checksOrder: false,
  usesSql: false,
  changedStoreAdvice:
    'this event was forwarded and may have been applied, and the current handler cannot check. Restore forward() and redrive, or, if the application did not apply it, run inbox clear and redrive',
};

const PUBLISH: StoreCapabilities = {
  ...FORWARD,
  changedStoreAdvice:
    'a target may have received this event. Restore publish() and redrive, or, to run the current handler anyway, run inbox clear and redrive',
};

/** The capabilities of a named store. A name from a later release is treated as a SQL database. */
export const capabilitiesOf = (store: string): StoreCapabilities =>
  store === 'forward' ? FORWARD : store === 'publish' ? PUBLISH : POSTGRES;

/**
 * Whether a store has a capability. DynamoDB (`undefined`) needs none, because it commits the handler's writes together
 * with the inbox row.
 */
export const hasCapability = (
  store: string | undefined,
  capability: Exclude<keyof StoreCapabilities, 'changedStoreAdvice'>,
): boolean => store !== undefined && capabilitiesOf(store)[capability];

/**
 * Whether a sequence advances only when an event commits, as in DynamoDB. Otherwise the event that last advanced it may
 * not have been applied yet.
 */
export const checksOrderAtCommit = (store: string | undefined): boolean =>
  store === undefined || capabilitiesOf(store).checksOrder;
