import { type Command, InvalidArgumentError } from 'commander';
import { parseName } from './filter-values.ts';

/** Options that are not filters. For these, the last value wins, so that a caller can override a script's default. */
const SETTINGS: ReadonlySet<string> = new Set(
  'entry template stack region profile proxy port limit max rate output reason by apiUrl probe probeType schema'.split(
    ' ',
  ),
);

/** Filters whose values never include quotes, outer whitespace or commas. */
const NAMES: ReadonlySet<string> = new Set(['source', 'tenant', 'status', 'state', 'because', 'queue', 'last']);

/**
 * Makes every filter in the command tree reject a second value, which would silently replace the first. An option whose
 * parser collects its values is left to do so.
 */
export function guardFilterFlags(command: Command): void {
  // The options of `send` and `package` describe what to build, so none of them is a filter.
  if (['send', 'package'].includes(command.name())) return;
  for (const option of command.options) {
    const name = option.attributeName();
    if (!option.required || option.variadic || SETTINGS.has(name)) continue;
    const { parseArg } = option;
    option.argParser((given: string, previous: unknown) => {
      const text = NAMES.has(name) ? parseName(given) : given;
      const value = parseArg === undefined ? text : parseArg(text, previous);
      if (command.getOptionValueSource(name) !== 'cli' || value === previous || Array.isArray(value)) return value;
      throw new InvalidArgumentError('This option takes one value. Run the command once for each.');
    });
  }
  command.commands.forEach(guardFilterFlags);
}
