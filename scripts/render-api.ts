import { declarationsOf } from './declarations.ts';
import { ENTRY_POINTS } from './package-manifest.ts';

const INTRODUCTION = `What the package \`oncehook\` exports, and every type that can be reached from it. \`npm run docs:api\` writes this file, and
a test compares it with the code. What is taken away or changed here breaks somebody's code.
`;

/**
 * Everything that users' code can name, without comments, so that a review sees each change of it. What modules export for one
 * another alone is left out.
 */
export function renderApi(): string {
  const { files } = declarationsOf(Object.values(ENTRY_POINTS), ['--removeComments']);
  const modules = new Map([...files].map(([file, text]) => [file.replace(/\.d\.ts$/, '.ts'), text]));
  const doors = Object.values(ENTRY_POINTS).map((module) => modules.get(module) ?? '');
  const isPublic = (statement: string): boolean => {
    const [, name] = /^export declare (?:const|function|class) (\w+)/.exec(statement) ?? [];
    return name === undefined || doors.some((text) => new RegExp(`\\b${name}\\b`).test(text));
  };
  const sections = [...modules].map(([module, text]) => {
    const statements = text
      .split(/\n(?=\w)/)
      .filter((each) => !/^(?:import |export \{\};)/.test(each) && isPublic(each));
    return `## ${module}\n\n${statements.join('\n').trim()}\n`;
  });
  const names = Object.entries(ENTRY_POINTS).map(([door, module]) => `oncehook${door.slice(1)}: ${module}\n`);
  return [INTRODUCTION, names.join(''), ...sections].join('\n');
}
