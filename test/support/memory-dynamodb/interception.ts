export type CommandName =
  | 'CreateTableCommand'
  | 'PutItemCommand'
  | 'UpdateItemCommand'
  | 'DeleteItemCommand'
  | 'GetItemCommand'
  | 'BatchGetItemCommand'
  | 'TransactWriteItemsCommand'
  | 'ScanCommand'
  | 'QueryCommand';

/** One request as it was sent. */
export interface Call {
  readonly name: CommandName;
  /** A copy of the command's input. */
  readonly input: object;
}

/**
 * The faults to inject into one request. They can be combined, and take effect in the order `wait`, `before`, `after`.
 */
export interface Interference {
  /** The request does not reach the store before this resolves. */
  readonly wait?: Promise<void>;
  /** Thrown instead of applying the request. */
  readonly before?: Error;
  /** Thrown after the request is applied, to simulate a lost response. */
  readonly after?: Error;
}

/** Chooses the faults for one request. `n` is the request's sequence number in this store, starting at 1. */
export type Interceptor = (request: Call & { readonly n: number }) => Interference | undefined;

/** The error that the SDK rejects with when the caller aborts a request. */
export function requestAborted(): Error {
  const error = new Error('Request aborted');
  error.name = 'AbortError';
  return error;
}

/** Waits for the barrier, or until the caller gives up. @throws AbortError */
export async function untilReleased(barrier: Promise<void>, signal: AbortSignal | undefined): Promise<void> {
  if (signal === undefined) return barrier;
  const { promise: aborted, reject } = Promise.withResolvers<never>();
  const giveUp = () => reject(requestAborted());
  signal.addEventListener('abort', giveUp, { once: true });
  try {
    if (signal.aborted) throw requestAborted();
    await Promise.race([barrier, aborted]);
  } finally {
    signal.removeEventListener('abort', giveUp);
  }
}
