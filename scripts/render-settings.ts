import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { APP_SETTINGS, SETTINGS } from '../lib/config/known-settings.ts';

const INTRODUCTION = `# Settings

What the receiver can be told, as props of [the construct](receiver.md):

\`\`\`ts
new Oncehook(this, 'Webhooks', { entry: 'lambda/webhooks.ts', dedupWindowDays: 30 });
\`\`\`

What you leave out has its default. A value that is not allowed stops \`cdk\` before it does anything, with every problem in one
list.

In a clone of Oncehook they are keys of \`context\` in \`cdk.json\`, or arguments, which win: \`npx cdk deploy -c stage=prod\`. A context key of
letters and digits alone has to be one of these there, because a misspelt one would be without effect. \`stage\` is known there alone.
`;

/** A comment of the table and the name of the setting that follows it. */
const ENTRY = /^ {2}\/\*\*\n(?<about>.+?)\n {3}\*\n {3}\* @default (?<fallback>.+?)\n {3}\*\/\n {2}(?<name>\w+): /gms;

/** The page about every setting, as Markdown. */
export function renderSettings(): string {
  const table = readFileSync(resolve(import.meta.dirname, '../lib/config/known-settings.ts'), 'utf8');
  const comments = new Map([...table.matchAll(ENTRY)].map(({ groups }) => [groups?.['name'], groups]));
  const textOf = (name: string, part: string) =>
    (comments.get(name)?.[part] ?? '').replace(/^ {3}\* /gm, '').replaceAll('\n', ' ');
  const sections = Object.entries({ ...APP_SETTINGS, ...SETTINGS }).map(
    ([name, { rule }]) =>
      `## ${name}\n\n${textOf(name, 'about')}\n\n- Default: ${textOf(name, 'fallback')}\n- Allowed: ${rule.allowed}\n`,
  );

  return [INTRODUCTION, ...sections].join('\n');
}
