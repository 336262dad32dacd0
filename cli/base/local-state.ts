import { valueAt } from '../../lambda/core/unknown-value.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import type { BundlingOptions } from '../../lib/bundling/options.ts';

/** The state file of a running local emulator. `cli/aws/resources.ts` reads more of it. */
export interface LocalState {
  /** The API's base URL, without a trailing slash. */
  readonly apiUrl: string;
  /** The base of the webhook URLs, without a trailing slash. A source's URL is `<webhooksUrl>/<source>`. */
  readonly webhooksUrl: string;
  /** The path of the module that exports the sources. Absent if the emulator does not know it. */
  readonly entry?: string;
  /** The environment and bundling options with which the CLI imports the entry module. */
  readonly loadWith?: { readonly environment?: Readonly<Record<string, string>>; readonly bundling?: BundlingOptions };
  /** The encoded sources. */
  readonly sourceSnapshots: readonly string[];
  readonly region: string;
  readonly credentials: { readonly accessKeyId: string; readonly secretAccessKey: string };
  /** The base URL of each emulated service, by short name, such as `dynamodb` or `sqs`. */
  readonly endpoints: Readonly<Record<string, string>>;
  /** The signing secrets of each source, current secret first. */
  readonly secrets: Readonly<Record<string, readonly string[]>>;
}

/** @throws UserError if the text is not a valid state file. */
export function decodeLocalState(text: string): LocalState {
  try {
    const state = JSON.parse(text);
    if (state.v === 1 && NEEDED.every((path) => valueAt(state, path) !== undefined)) return state;
  } catch {
    // Invalid JSON gets the same error as an incomplete file.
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
  ['sourceSnapshots'],
];
