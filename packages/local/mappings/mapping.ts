/** A running event source mapping. */
export interface Mapping {
  /** Stops starting new batches, and resolves when the in-flight batches have finished. */
  pause(): Promise<void>;
  resume(): void;
  /** Stops the mapping without waiting for in-flight batches. */
  stop(): void;
  /** Resolves when the mapping has stopped and its in-flight batches have finished. */
  readonly ended: Promise<void>;
}
