import { statSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { oneLine } from '../../../lambda/core/user-error.ts';
import { readSecretValues } from './read-secret-values.ts';

/** The file is polled, because it may not exist yet and editors replace it when they save. */
const POLL_MS = 500;

/** Secret values, by the keys that handlers use for them. */
export type SecretValues = Readonly<Record<string, string>>;

export interface SecretsWatch {
  readonly file: string;
  /** The values that the emulator started with. */
  readonly initial: SecretValues;
  readonly onChange: (values: SecretValues) => void;
  /** Called once for each problem, such as invalid JSON. */
  readonly onFailure: (problem: string) => void;
}

/** Reports changes to the values in the secrets file. Returns a function that stops watching. */
export function watchSecretValues({ file, initial, onChange, onFailure }: SecretsWatch): () => void {
  let current = withoutPlaceholders(initial);
  let reported: string | undefined;

  function check(): void {
    // A pipe can be read only once.
    if (statSync(file, { throwIfNoEntry: false })?.isFile() !== true) return;
    const values = withoutPlaceholders(readSecretValues(file));
    if (reported === undefined && isDeepStrictEqual(values, current)) return;
    reported = undefined;
    current = values;
    onChange(values);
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

/** `init` writes empty values, which are never stored and so are not a change. */
const withoutPlaceholders = (values: SecretValues): SecretValues =>
  Object.fromEntries(Object.entries(values).filter(([, value]) => value !== ''));
