import { Command } from 'commander';
import { withTargetOptions } from '../cli/toolkit/options.ts';
import { listCommands } from './list-commands.ts';
import { markGenerated } from './mark-generated.ts';

const OPENING = `# CLI reference

A command acts on the deployed stack that \`--stack\` names. If you omit \`--stack\`, it acts on the [local emulator](../guides/local-emulator.md).
To choose between commands such as redrive, repair and replay, see [which command to use](glossary.md#which-command-to-use).
`;

const SHARED_OPTIONS = `## Shared options

Every command takes \`-h\` or \`--help\`. Those that act on a deployment also take these options.

| Option | Meaning |
| --- | --- |
`;

const HELP_WIDTH = 100;

/** The CLI reference, which holds the help of every command. The options that most commands share stand only once. */
export function renderCli(): string {
  const shared = withTargetOptions(new Command(), '').options.filter(({ long }) => long !== '--json');
  const rows = shared.map(({ flags, description }) => `| \`${flags}\` | ${description} |`);
  const sections = listCommands().map(({ name, command }) => {
    const own = command.options.filter((option) =>
      shared.some(({ description }) => description === option.description),
    );
    for (const option of own) option.hideHelp();
    const note = own.length === 0 ? '' : 'It takes the [shared options](#shared-options).\n\n';
    return `## ${name}\n\n${note}\`\`\`text\n${helpOf(command.helpOption(false))}\n\`\`\`\n`;
  });
  return markGenerated([OPENING, `${SHARED_OPTIONS}${rows.join('\n')}\n`, ...sections].join('\n'));
}

function helpOf(command: Command): string {
  const help: string[] = [];
  command.configureOutput({
    writeOut: (text) => help.push(text),
    getOutHelpWidth: () => HELP_WIDTH,
    getOutHasColors: () => false,
  });
  command.outputHelp();
  return help.join('').trim();
}
