import { userInfo } from 'node:os';
import { createInterface } from 'node:readline';
import { Writable } from 'node:stream';
import { escapeControls } from '../../lambda/core/encoding/escape-controls.ts';
import { nothingChanged } from '../base/cli-error.ts';
import type { Terminal } from '../base/ports.ts';
import { readLimited } from './read-limited.ts';

/** A terminal on the process's standard streams. Control characters are escaped in every line, including JSON. */
export const createProcessTerminal = (): Terminal => ({
  print: (line) => void process.stdout.write(`${escapeControls(line)}\n`),
  note: (line) => void process.stderr.write(`${escapeControls(line)}\n`),
  write: (bytes) =>
    new Promise((resolve, reject) => {
      process.stdout.write(bytes, (error) => (error ? reject(error) : resolve()));
    }),
  isInteractive: process.stdin.isTTY === true,
  isOutputTerminal: process.stdout.isTTY === true,
  isErrorTerminal: process.stderr.isTTY === true,
  readInput: (maxBytes) => readLimited(process.stdin, 'Standard input', maxBytes),
  askHidden: (question) => askLine(question, true),
  ask: (question) => askLine(question, false),
});

/**
 * Prompts for one line, without echo if hidden.
 *
 * @throws UserError on Ctrl-C, Ctrl-D or the end of the input.
 */
export const askLine = (
  question: string,
  isHidden: boolean,
  input: NodeJS.ReadableStream = process.stdin,
  output: NodeJS.WritableStream = process.stderr,
): Promise<string> =>
  new Promise((resolve, reject) => {
    // Creating the interface turns off the terminal's echo, so it must happen before the prompt is printed.
    const lines = createInterface(
      isHidden
        ? { input, output: new Writable({ write: (_chunk, _encoding, done) => done() }), terminal: true }
        : { input, output },
    );
    if (isHidden) output.write(question);
    const breakOff = () => {
      // End the prompt's line.
      output.write('\n');
      reject(nothingChanged('Cancelled.'));
    };
    lines.once('close', breakOff);
    // After Ctrl-Z, readline stays paused until something is written to it. Clear the line, because the user cannot see
    // how much of a hidden one was typed before.
    lines.on('SIGCONT', () => {
      if (isHidden) output.write(question);
      lines.write(null, { ctrl: true, name: 'u' });
    });
    lines.question(question, (answer) => {
      lines.off('close', breakOff);
      lines.close();
      if (isHidden) output.write('\n');
      resolve(answer);
    });
  });

/**
 * The operator's name: `ONCEHOOK_OPERATOR`, or else the operating system's user name. Empty if the user has no name.
 */
export function operatorName(): string {
  const given = process.env['ONCEHOOK_OPERATOR'];
  if (given !== undefined) return given;
  try {
    return userInfo().username;
  } catch {
    // The user ID has no passwd entry, as in some containers.
    return '';
  }
}
