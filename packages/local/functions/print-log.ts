import { styleText } from 'node:util';
import { shorten } from '../../../lambda/core/encoding/cut-text.ts';
import { escapeControls } from '../../../lambda/core/encoding/escape-controls.ts';
import type { LogEntry } from './log-feed.ts';
import { type OutcomeLine, readOutcomeLine } from './outcome-line.ts';

type Style = Parameters<typeof styleText>[0];

/** Applies a terminal style to text. */
export type Paint = (style: Style, text: string) => string;

export const paintPlain: Paint = (_, text) => text;
export const paintTerminal: Paint = (style, text) => styleText(style, text);

/** The fields that Lambda adds to a `console.log` line in the JSON log format. */
const CONSOLE_FIELDS = ['timestamp', 'level', 'requestId', 'message'];

const IN_PROGRESS = 'another attempt has this event, so the handler did not run';

/** Synthesis sees only the files that are read at import. The last two texts are those of nunjucks and email-templates. */
const MISSING_FILE = /ENOENT|template not found|files for the template/;
const COPY_FILES =
  "If the file is yours, and holds no key, list it in bundling.copyFiles, and open it by its path from the project's root. Keep keys in secret().";

/**
 * Formats a log line for the terminal: outcomes as a summary, other JSON lines in full, and metrics not at all
 * (`undefined`). Control characters are escaped, because senders control much of the text.
 */
export function formatLogEntry(entry: LogEntry, paint: Paint): string | undefined {
  const { fields, functionKey } = entry;
  const isRawOutput = fields === undefined && entry.from === 'function' && functionKey !== 'bus';
  const text = escapeControls(isRawOutput ? shorten(entry.text, MAX_RAW_CHARACTERS) : entry.text);
  if (fields === undefined) return `${functionKey}  ${entry.from === 'platform' ? paint('red', text) : text}`;
  const outcome = readOutcomeLine(entry);
  if (outcome !== undefined)
    return [
      formatOutcome(functionKey, outcome, paint),
      ...(outcome.outcome === 'in-progress' ? [IN_PROGRESS] : []),
      ...secretDetails(fields),
      ...errorDetails(fields),
      ...(MISSING_FILE.test(`${outcome.reason} ${fields['errorCauses']}`) ? [COPY_FILES] : []),
    ].join('\n    ');
  if (fields['message'] === undefined && fields['_aws'] !== undefined) return undefined;

  const level = String(fields['level'] ?? 'INFO');
  if (['WARN', 'ERROR', 'CRITICAL', 'FATAL'].includes(level)) {
    return `${functionKey}  ${paint(level === 'WARN' ? 'yellow' : 'red', text)}`;
  }
  const { message, _aws: metrics } = fields;
  const isPlain = Object.keys(fields).every((name) => CONSOLE_FIELDS.includes(name));
  if (isPlain && typeof message === 'string') return `${functionKey}  ${indented(message)}`;
  return `${functionKey}  ${metrics === undefined ? text : escapeControls(JSON.stringify({ ...fields, _aws: undefined }))}`;
}

/** After an unhandled rejection, Node.js prints the failing line of source, which in a bundle fills many screens. */
const MAX_RAW_CHARACTERS = 500;

/** Keeps line breaks. The later lines are indented, so that they cannot be mistaken for other log entries. */
const indented = (text: string): string => text.split(/\r?\n/).map(escapeControls).join('\n    ');

const secretDetails = ({ secretIndex }: Readonly<Record<string, unknown>>): readonly string[] =>
  typeof secretIndex === 'number' && secretIndex > 0
    ? [`signed with a previous secret (secretIndex ${secretIndex})`]
    : [];

function errorDetails({ errorStack, errorCauses }: Readonly<Record<string, unknown>>): readonly string[] {
  const lines = (value: unknown): readonly string[] => (typeof value === 'string' ? value.split('\n') : []);
  const frames = lines(errorStack).filter((frame) => !/node_modules\/oncehook\/|node:internal/.test(frame));
  return [...frames.map((frame) => `at ${frame}`), ...lines(errorCauses).map((cause) => `caused by ${cause}`)].map(
    escapeControls,
  );
}

function formatOutcome(functionKey: string, line: OutcomeLine, paint: Paint): string {
  const { outcome, source, type, eventId, reason, durationMs } = line;
  const duration = durationMs === undefined ? '' : `${durationMs} ms`;
  const texts = [...[source, type, eventId].map(escapeControls), indented(reason), duration].filter(Boolean);
  return [functionKey, paint(styleOf(outcome), escapeControls(outcome.padEnd(11))), ...texts].join('  ');
}

function styleOf(outcome: string): Style {
  switch (outcome) {
    case 'processed':
      return 'green';
    case 'duplicate':
    case 'in-progress':
      return 'cyan';
    case 'superseded':
    case 'ignored':
    case 'queued':
      return 'gray';
    default:
      return 'red';
  }
}
