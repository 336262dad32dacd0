/** The parts of a command's `Context` that `cli/terminal` implements. */

/** Standard input, output and error. */
export interface Terminal {
  /** Prints one line of the result to standard output. */
  print(line: string): void;
  /** Prints one line of progress, advice or warning to standard error. */
  note(line: string): void;
  /** Writes raw bytes to standard output. */
  write(bytes: Uint8Array): Promise<void>;
  /** Whether standard input is a terminal. */
  readonly isInteractive: boolean;
  /** Whether standard output is a terminal rather than a pipe or a file. */
  readonly isOutputTerminal?: boolean;
  /** Whether standard error, which receives notes and prompts, is a terminal. */
  readonly isErrorTerminal?: boolean;
  /** Reads all of standard input. */
  readInput(maxBytes: number): Promise<Uint8Array>;
  /** Prompts for one line. @throws UserError when cancelled. */
  ask(question: string): Promise<string>;
  /** Prompts for one line without echoing it. */
  askHidden(question: string): Promise<string>;
}

/**
 * Records requested resends for an hour, so that rerunning an interrupted command does not request them twice. Each
 * change is on disk when the method returns. A failed write throws a UserError.
 */
export interface ResendLog {
  has(name: string): boolean;
  add(name: string): unknown;
  delete(name: string): unknown;
}
