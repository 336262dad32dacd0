import { UserError } from '../lambda/core/user-error.ts';
import { valueAt } from '../lambda/providers/engine/read-location.ts';
import type { BundlingOptions } from '../lib/bundling/options.ts';

/** The state file of a running local emulator. `cli/aws/resources.ts` reads more of it. */
export interface LocalState {
  /** Without a slash at the end. */
  readonly apiUrl: string;
  /** What comes before a source's name in its URL, and the slash between them. */
  readonly webhooksUrl: string;
  /** The module of the sources; a running one may not say it. */
  readonly entry?: string;
  /** The environment and bundling options with which the CLI imports the entry module. */
  readonly loadWith?: { readonly environment?: Readonly<Record<string, string>>; readonly bundling?: BundlingOptions };
  /** The encoded sources. Earlier versions of the emulator do not write them. */
  readonly sourceSnapshots?: readonly string[];
  readonly region: string;
  readonly credentials: { readonly accessKeyId: string; readonly secretAccessKey: string };
  /** Base URLs of all services that run here, by their short names: `dynamodb`, `sqs`, … */
  readonly endpoints: Readonly<Record<string, string>>;
  /** By source, the current one first. */
  readonly secrets: Readonly<Record<string, readonly string[]>>;
}

/** @throws UserError when the text is not such a file's. */
export function decodeLocalState(text: string): LocalState {
  try {
    const state = JSON.parse(text);
    if ((state.v ?? 1) === 1 && NEEDED.every((path) => valueAt(state, path) !== undefined)) return state;
  } catch {
    // Said below.
  }
  throw new UserError('.oncehook/local.json cannot be read: restart the local emulator with npx oncehook start');
}

const NEEDED = [
  ['apiUrl'],
  ['webhooksUrl'],
  ['region'],
  ['credentials', 'secretAccessKey'],
  ['endpoints'],
  ['secrets'],
];
