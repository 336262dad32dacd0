import { type Command, Option } from 'commander';

/** Pairs of flags that mean the same in every command. */
const SYNONYMS = [
  ['--limit', '--max'],
  ['--status', '--state'],
] as const;

/** Makes each command that has one flag of a pair accept the other too. */
export function addFlagAliases(command: Command): void {
  for (const pair of SYNONYMS) {
    const [option, other] = command.options.filter(({ long }) => pair.some((flag) => flag === long));
    if (option === undefined || other !== undefined) continue;
    const flag = option.long === pair[0] ? pair[1] : pair[0];
    const alias = new Option(option.flags.replace(/--\S+/, flag), `alias of ${option.long}`);
    if (option.parseArg !== undefined) alias.argParser(option.parseArg);
    alias.attributeName = () => option.attributeName();
    command.addOption(alias);
  }
  command.commands.forEach(addFlagAliases);
}
