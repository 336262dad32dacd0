import { PassThrough } from 'node:stream';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { askLine } from '../../../../cli/terminal/terminal.ts';

/**
 * Types keys at a hidden prompt. `raw` records changes of raw mode, which disables echo, and `shown` returns the
 * output.
 */
function type(...keys: readonly string[]) {
  const raw: boolean[] = [];
  const input = Object.assign(new PassThrough(), { setRawMode: (on: boolean) => raw.push(on) });
  const output = new PassThrough({ encoding: 'utf8' });
  const line = askLine('secret: ', true, input, output);
  for (const key of keys) input.write(key);
  return { line, raw, input, shown: () => output.read() };
}

describe('a hidden prompt', () => {
  it('returns the text typed before Enter without echoing it', async () => {
    const { line, raw, shown } = type('s', 'e', 'cret\r', 'more');

    expect(await line).toBe('secret');
    expect(shown()).toBe('secret: \n');
    expect(raw).toEqual([true, false]);
  });

  it('supports Backspace', async () => {
    const { line } = type('ab\u{1f511}\u007fc\b\r');

    expect(await line).toBe('ab');
  });

  it('prompts again and discards earlier input when the process resumes after Ctrl-Z', async () => {
    const kill = vi.spyOn(process, 'kill').mockReturnValue(true);
    onTestFinished(() => kill.mockRestore());
    const { line, raw, input, shown } = type('secr', '\u001a');
    await vi.waitFor(() => expect(kill).toHaveBeenCalledWith(process.pid, 'SIGTSTP'));

    process.emit('SIGCONT', 'SIGCONT');
    input.write('secret\r');

    expect(await line).toBe('secret');
    expect(shown()).toBe('secret: secret: \n');
    expect(raw).toEqual([true, false, true, false]);
  });

  it.each([
    ['Ctrl-C', ['secr', '\u0003']],
    ['Ctrl-D on an empty line', ['\u0004']],
  ])('is cancelled by %s, and restores echo', async (_name, keys) => {
    const { line, raw } = type(...keys);

    await expect(line).rejects.toThrow('Cancelled. Nothing was changed.');
    expect(raw).toEqual([true, false]);
  });

  it('is cancelled when the input ends', async () => {
    const { line, input } = type('secr');
    input.end();

    await expect(line).rejects.toThrow('Cancelled');
  });
});
