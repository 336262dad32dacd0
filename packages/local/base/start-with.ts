import { shellWord } from '../../../cli/base/printable.ts';

let recorded: readonly string[] = [];

/** Records the arguments of `oncehook start`, which include those of the project's `start` script. */
export function recordArguments(args: readonly string[]): void {
  recorded = args;
}

/** The whole command that starts the emulator again with a flag, because `npm start --flag` does not pass it on. */
export function startWith(flag: string, value: string, given: readonly string[] = recorded): string {
  const flagAt = (index: number) => given.findLast((word, at) => at <= index && word.startsWith('-'))?.split('=')[0];
  // `--table` is repeatable. Any other flag replaces its earlier value.
  const kept = given.filter((_, index) => flag === '--table' || flagAt(index) !== flag);
  return `npx oncehook start ${[...kept, flag, value].map(shellWord).join(' ')}`;
}
