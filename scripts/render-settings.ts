import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { APP_SETTINGS, SETTINGS } from '../lib/config/known-settings.ts';

const INTRODUCTION = `# Settings

Settings are props of [the construct](../guides/getting-started.md#the-cdk-construct). Invalid values fail synthesis, with all problems listed.
[\`OncehookProps\`](api/oncehook-cdk.md#oncehookprops) has the types and the remaining props.

In a clone of this repository, set them under \`context\` in \`cdk.json\`, or override them with \`npx cdk deploy -c stage=prod\`.
Misspelled settings are errors. \`stage\` exists only there.
`;

/** Matches a setting's doc comment and the setting name that follows it. */
const ENTRY =
  /^ {2}\/\*\*\n(?<about>.+?)\n {3}\*\n {3}\* @default (?<fallback>.+?)\n {3}\*\/\n {2}(?:readonly )?(?<name>\w+)\??: /gms;

/** Renders the settings reference page as Markdown. */
export function renderSettings(): string {
  const read = (file: string): string => readFileSync(resolve(import.meta.dirname, '../lib', file), 'utf8');
  const table = read('config/known-settings.ts') + read('props.ts').split('interface SettingsProps')[1];
  const comments = new Map([...table.matchAll(ENTRY)].map(({ groups }) => [groups?.['name'], groups]));
  const textOf = (name: string, part: string) =>
    (comments.get(name)?.[part] ?? '').replace(/^ {3}\* /gm, '').replaceAll('\n', ' ');
  const sections = Object.entries({ ...APP_SETTINGS, ...SETTINGS }).map(
    ([name, { rule }]) =>
      `## ${name}\n\n${textOf(name, 'about')}\n\n- Default: ${textOf(name, 'fallback')}\n- Allowed: ${rule.allowed}\n`,
  );

  return [INTRODUCTION, ...sections].join('\n');
}
