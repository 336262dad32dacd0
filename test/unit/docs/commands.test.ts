import { describe, expect, it } from 'vitest';
import { listCommands } from '../../../scripts/list-commands.ts';
import { anchorOf, anchorsOf, codeOf, pages } from './pages.ts';

const commands = new Map(listCommands().map(({ name, command }) => [name, command]));

const commandsOf = (page: string): readonly string[] =>
  codeOf(page).flatMap((code) => /\bnpx oncehook ([a-z].*)/.exec(code)?.[1] ?? []);

/** Whether the command, or one of its options, does not exist. */
function isWrong(line: string): boolean {
  const [first = '', second = ''] = line.split(' ');
  const group = commands.get(`oncehook ${first}`);
  const command =
    group?.commands.length && /^[a-z]+$/.test(second) ? commands.get(`oncehook ${first} ${second}`) : group;
  const known = ['--help', '--entry', ...(command?.options ?? []).map(({ long }) => long)];
  const used = line.replaceAll(/'[^']*'/g, '').match(/(?<= )--[a-z-]+/g) ?? [];
  return command === undefined || used.some((option) => !known.includes(option));
}

describe.each(pages)('%s', (page) => {
  it('mentions only CLI commands and options that exist', () => {
    expect(commandsOf(page).filter(isWrong)).toEqual([]);
  });

  it('sets only context settings that exist', () => {
    const names = codeOf(page).flatMap((code) =>
      [...code.matchAll(/(?:^| )-c ([a-z]\w*)=/g)].map(([, name = '']) => name),
    );

    for (const name of names) expect(anchorsOf('docs/reference/settings.md')).toContain(anchorOf(name));
  });
});

describe('the check of documented commands', () => {
  it.each(['replay evt_1', 'inbox forget stripe evt_1', 'dlq redrive --everything', 'stats --since 1h'])(
    'detects the unknown command or option in: %s',
    (command) => {
      expect(isWrong(command)).toBe(true);
    },
  );

  it('finds the commands on a page', () => {
    expect(commandsOf('docs/operations/troubleshooting.md').length).toBeGreaterThan(5);
    expect(commandsOf('README.md').length).toBeGreaterThan(2);
  });
});
