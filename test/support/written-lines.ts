import { afterEach, beforeEach, vi } from 'vitest';

/** Collects the log lines that the functions write to stdout during each test. Call it inside `describe`. */
export function collectWrittenLines(): string[] {
  const written: string[] = [];
  beforeEach(() => {
    written.length = 0;
    vi.spyOn(process.stdout, 'write').mockImplementation((line) => written.push(String(line)) > 0);
  });
  afterEach(() => {
    vi.restoreAllMocks();
  });
  return written;
}
