/** Renders the advice that the CLI prints, so that a search of the manual finds it. */
import { mismatchAdvice } from '../cli/records/mismatch-advice.ts';
import { ADVICE } from '../lambda/core/event-warning.ts';
import { TWIN_MISMATCH } from '../lambda/core/inbox/inbox-row.ts';

/** Advice is plain text with code spans, so Markdown must not interpret the text between them. */
const escaped = (text: string): string =>
  text.replaceAll(/`[^`]+`|[<*\\]/g, (match) => (match.startsWith('`') ? match : `\\${match}`));

const section = (name: string, paragraphs: readonly string[]): string =>
  `## \`${name}\`\n\n${paragraphs.map(escaped).join('\n\n')}\n`;

/** The text of `docs/reference/advice.md`. */
export function renderAdvice(): string {
  return [
    '# Advice for warnings and `TwinMismatch`\n',
    '`events show` and `inbox show` print this advice for an event that was parked as `TwinMismatch`, or processed with a warning.',
    'For a deployed receiver, add `--stack` to each command.\n',
    section(TWIN_MISMATCH, mismatchAdvice('parked', { name: TWIN_MISMATCH })),
    ...Object.entries(ADVICE).map(([warning, advice]) => section(warning, advice.split('\n'))),
  ].join('\n');
}
