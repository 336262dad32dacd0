import { readFileSync } from 'node:fs';

/**
 * How often a busy instance's memory is checked. The interval is short, so that a leak is stopped before it slows the
 * machine.
 */
export const MEMORY_CHECK_MS = 100;

/**
 * Returns the V8 heap flags that Lambda's Node.js bootstrap script sets: a tenth of the memory for the young generation
 * (two semi-spaces), and the rest for the old generation. V8 aborts an instance that exceeds them, on any operating
 * system.
 *
 * @see https://gallery.ecr.aws/lambda/nodejs (`/var/runtime/bootstrap` in the image)
 */
export function heapOptions(memoryMb: number): readonly string[] {
  const newSpace = Math.floor(memoryMb / 10);
  return [`--max-semi-space-size=${Math.floor(newSpace / 2)}`, `--max-old-space-size=${memoryMb - newSpace}`];
}

/** The header in which an instance reports its memory use with each result, for systems that have no `/proc`. */
export const MEMORY_HEADER = 'oncehook-memory-bytes';

/**
 * Returns a process's private memory in Lambda's MB (2^20 bytes), or `undefined` if there is no `/proc` or the process
 * has exited.
 *
 * File-backed pages, such as the Node.js executable, are excluded because Linux reclaims them before it kills a
 * process.
 *
 * @see https://man7.org/linux/man-pages/man5/proc_pid_status.5.html
 */
export function readPrivateMemoryMb(pid: number): number | undefined {
  try {
    const kilobytes = /^RssAnon:\s+(\d+) kB$/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1];
    return kilobytes === undefined ? undefined : Number(kilobytes) / 1024;
  } catch {
    return undefined;
  }
}
