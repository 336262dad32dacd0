import { listCommands } from './list-commands.ts';
import { markGenerated } from './mark-generated.ts';

const OPENING = `# CLI reference

A command acts on the deployed stack that \`--stack\` names. If you omit \`--stack\`, it acts on the [local emulator](../guides/local-emulator.md).
To choose between commands such as redrive, repair and replay, see [which command to use](glossary.md#which-command-to-use).
`;

/** The CLI reference, which holds the help of every command. */
export function renderCli(): string {
  const sections = listCommands().map(({ name, command }) => {
    const help: string[] = [];
    command.configureOutput({
      writeOut: (text) => help.push(text),
      getOutHelpWidth: () => 100,
      getOutHasColors: () => false,
    });
    command.outputHelp();
    return `## ${name}\n\n\`\`\`text\n${help.join('').trim()}\n\`\`\`\n`;
  });
  return markGenerated([OPENING, ...sections].join('\n'));
}
