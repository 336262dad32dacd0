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
  it('names only verbs and options of the command line that there are', () => {
    expect(commandsOf(page).filter(isWrong)).toEqual([]);
  });

  it('sets only settings that there are', () => {
    const names = codeOf(page).flatMap((code) =>
      [...code.matchAll(/(?:^| )-c ([a-z]\w*)=/g)].map(([, name = '']) => name),
    );

    for (const name of names) expect(anchorsOf('docs/reference/settings.md')).toContain(anchorOf(name));
  });
});

describe('a command in a document', () => {
  it.each(['replay evt_1', 'inbox forget stripe evt_1', 'dlq redrive --everything', 'stats --since 1h'])(
    'is noticed when there is none like it: %s',
    (command) => {
      expect(isWrong(command)).toBe(true);
    },
  );

  it('is found where it stands', () => {
    expect(commandsOf('docs/operations/operate.md').length).toBeGreaterThan(5);
    expect(commandsOf('README.md').length).toBeGreaterThan(2);
  });
});
