import { listCommands } from './list-commands.ts';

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
  return ['# CLI reference\n', ...sections].join('\n');
}
