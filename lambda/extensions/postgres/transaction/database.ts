/** One result row. Oncehook selects only `text` columns, which every driver returns as strings. */
export type SqlRow = Readonly<Record<string, string | null>>;

/** Runs one statement with `$1`-style parameters in the open transaction. */
export type SqlQuery = (text: string, values?: readonly (string | null)[]) => Promise<readonly SqlRow[]>;

/** How an adapter must start a transaction. */
export interface TransactionOptions {
  /** Statements without parameters to run directly after `BEGIN`, in order. */
  readonly setup: readonly string[];
  /** How long the transaction may take, for libraries that enforce their own limit. */
  readonly timeoutMs: number;
}

/** A database library as Oncehook uses it. Create one with `fromPg` or another adapter, or implement it. */
export interface Database<Tx> {
  /** Runs `run` in a transaction on one connection. Commits if it resolves; rolls back and rejects if it rejects. */
  transaction(run: (tx: Tx, query: SqlQuery) => Promise<void>, options: TransactionOptions): Promise<void>;
}
