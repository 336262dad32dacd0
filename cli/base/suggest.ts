/** Builds the commands that hints and errors suggest. Finished text is never rewritten, because it may quote user data. */
import { invocation } from './invocation.ts';
import { isOptionLike, shellWord } from './printable.ts';

/**
 * A command line that works when it is pasted into a shell, and that reaches the target of the running command. End the
 * line with it or enclose it in backticks, so that no punctuation is copied with it.
 *
 * @param command The subcommand, then any options, such as `dlq show --queue outbox`. It is not quoted.
 * @param operands Its arguments, unquoted.
 */
export function suggest(command: string, ...operands: readonly string[]): string {
  const [name, ...own] = command.split(/ (?=--)/);
  const options = [...own, ...targetOptions()];
  const words = operands.map(shellWord);
  const rest = operands.some(isOptionLike) ? [...options, '--', ...words] : [...words, ...options];
  return ['npx oncehook', name, ...rest].join(' ');
}

function targetOptions(): readonly string[] {
  const { stack, region, profile, proxy, entry } = invocation();
  // A proxy's credentials must not be printed.
  return asOptions({ stack, region, profile, proxy: proxy?.includes('@') ? 'URL' : proxy, entry });
}

/** Writes each value that is present as `--name value`, quoted for a shell. */
export const asOptions = (values: Readonly<Record<string, string | number | undefined>>): readonly string[] =>
  Object.entries(values).flatMap(([flag, value]) =>
    value === undefined ? [] : `--${flag} ${shellWord(String(value))}`,
  );
