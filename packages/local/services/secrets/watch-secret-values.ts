import { statSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { oneLine } from '../../../../lambda/core/user-error.ts';
import { readSecretValues } from './read-secret-values.ts';

/** The file is polled, because it may not exist yet and editors replace it when they save. */
const POLL_MS = 500;

/** Secret values, by the keys that handlers use for them. */
export type SecretValues = Readonly<Record<string, string>>;

export interface SecretsWatch {
  readonly file: string;
  /** The values that the emulator started with. */
  readonly initial: SecretValues;
  /** `removed` lists the keys that had a value before. */
  readonly onChange: (values: SecretValues, removed: readonly string[]) => void;
  /** Called once for each problem, such as invalid JSON. */
  readonly onFailure: (problem: string) => void;
}

/** Reports changes to the values in the secrets file. Returns a function that stops watching. */
export function watchSecretValues({ file, initial, onChange, onFailure }: SecretsWatch): () => void {
  let current = withoutPlaceholders(initial);
  let reported: string | undefined;

  function check(): void {
    // Skip anything but a regular file. A pipe, for example, cannot be read a second time.
    if (statSync(file, { throwIfNoEntry: false })?.isFile() !== true) return;
    const values = withoutPlaceholders(readSecretValues(file));
    if (reported === undefined && isDeepStrictEqual(values, current)) return;
    reported = undefined;
    const removed = Object.keys(current).filter((key) => !Object.hasOwn(values, key));
    current = values;
    onChange(values, removed);
  }

  const timer = setInterval(() => {
    try {
      check();
    } catch (error) {
      const problem = oneLine(error);
      if (problem !== reported) onFailure(problem);
      reported = problem;
    }
  }, POLL_MS);
  return () => clearInterval(timer);
}

/**
 * Removes the empty placeholder values that `init` writes. They are never stored, so they must not count as a change.
 */
const withoutPlaceholders = (values: SecretValues): SecretValues =>
  Object.fromEntries(Object.entries(values).filter(([, value]) => value !== ''));
