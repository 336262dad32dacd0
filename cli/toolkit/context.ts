import type { Sources } from '../../lambda/authoring/define-sources.ts';
import type { Get, Post } from '../../lambda/core/http.ts';
import type { Chance, Clock } from '../../lambda/core/ports.ts';
import type { Deployment } from '../aws/deployment.ts';
import type { DeploymentTarget, Session, SessionOptions } from '../aws/deployment-target.ts';
import type { DryRunner, DryRunOptions } from '../base/dry-run-protocol.ts';
import type { LocalState } from '../base/local-state.ts';
import type { ResendLog, Terminal } from '../base/ports.ts';
import type { SynthesizedApp } from '../base/synthesized-app.ts';
import type { Template } from '../base/templates.ts';

/** The I/O available to commands. */
export interface Context {
  /** The CLI's version. */
  readonly version: string;
  /** The absolute path of the manual that came with the CLI. */
  readonly manual: string;
  readonly terminal: Terminal;
  readonly clock: Clock;
  readonly chance: Chance;
  readonly post: Post;
  readonly get: Get;
  /** Whether the working directory or one of its ancestors has a CDK app. */
  readonly hasApp: boolean;
  /** Creates a project. @throws UserError naming any conflicting file. */
  createProject(folder: string, template?: Template): void;
  /** Runs the local emulator for this project's app. @throws UserError if the emulator is not installed. */
  startEmulator(options: readonly string[]): Promise<void>;
  /** Synthesizes this project's app with these context values. Its assets exist until `use` returns. @throws UserError */
  synthesize<T>(values: Readonly<Record<string, string>>, use: (app: SynthesizedApp) => T): Promise<T>;
  /** Writes the files of a package, by name. @throws UserError */
  writePackage(folder: string, files: ReadonlyMap<string, Uint8Array>): void;
  /**
   * Loads the application's sources.
   *
   * @param entry The module that exports them. @default the entry passed to the construct, else `lambda/webhooks.ts`
   * @throws UserError
   */
  loadSources(entry?: string): Promise<Sources>;
  /** Loads the application in the child process of a dry run. `entry` is as for `loadSources`. @throws UserError */
  openDryRunner(options: DryRunOptions, entry?: string): Promise<DryRunner>;
  /** `undefined` when the emulator is not running. @throws UserError */
  readLocalState(): LocalState | undefined;
  /** @throws UserError */
  readFile(path: string, maxBytes: number): Promise<Uint8Array>;
  /** @throws UserError if the file already exists or cannot be written. */
  writeNewFile(path: string, bytes: Uint8Array): Promise<void>;
  /** Resolves the AWS settings. Without it, clients use the SDK's defaults. @throws UserError */
  openSession?(options: SessionOptions): Promise<Session>;
  /** @throws UserError if the stack does not exist or is not an Oncehook stack. */
  openDeployment(target: DeploymentTarget): Promise<Deployment>;
  /** The operator's name, for audit records. */
  operatorName(): string;
  /** A provider's API key from the environment. */
  apiKey(): string | undefined;
  /** Opens the log of resends recently requested from this machine. @throws UserError if it cannot be read. */
  openResendLog(): ResendLog;
  /** Runs `work` with a signal that the first Ctrl-C aborts; a second one ends the process at once. */
  untilInterrupted<T>(work: (interruption: AbortSignal) => Promise<T>): Promise<T>;
}

/** The exit code of a command. */
export type ExitCode = (typeof EXIT)[keyof typeof EXIT];

export const EXIT = {
  done: 0,
  /** Invalid input, or a required service is unavailable. */
  refused: 1,
  /** The command ran, but its result was incomplete or not the expected one. */
  unexpected: 2,
} as const;
