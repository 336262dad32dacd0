import { escapeControls } from '../../lambda/core/encoding/escape-controls.ts';
import type { Terminal } from '../base/ports.ts';

/** Writes a payload to standard output: the exact bytes for a pipe or file, with control characters escaped for a terminal. */
export function writeBody(terminal: Terminal, bytes: Uint8Array): Promise<void> {
  if (terminal.isOutputTerminal !== true) return terminal.write(bytes);
  const text = Buffer.from(bytes).toString().split(/\r?\n/).map(escapeControls).join('\n');
  return terminal.write(Buffer.from(text.endsWith('\n') ? text : `${text}\n`));
}
