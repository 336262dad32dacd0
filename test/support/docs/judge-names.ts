/** Reads code for a path that would raise `unused-name` or `late-name`, including paths that no test runs. */

/** A call that does work, or that passes `work` to a synchronous function such as `credit`. */
const EFFECT = /work\.(write|emit|step|tx)\b|^ *\w+\(work,/;

const indentOf = (line: string): number => line.search(/\S/);

/** The verdict on each `alsoOnce` call of formatted code, judged by the lines of its block. */
export function judgeNames(code: string): readonly string[] {
  const lines = code.split('\n').filter((line) => line.trim() !== '');
  return lines.flatMap((call, n) => {
    if (!/^[^*/]*work\.alsoOnce\(/.test(call)) return [];
    const isOutside = (line: string): boolean => indentOf(line) < indentOf(call);
    const isEffect = (line: string): boolean =>
      indentOf(line) === indentOf(call) && EFFECT.test(line) && !/^ *(if|else|for)\b/.test(line);
    const isExit = (line: string): boolean => isOutside(line) || (/\breturn\b/.test(line) && !EFFECT.test(line));
    const before = lines.slice(lines.slice(0, n).findLastIndex(isOutside) + 1, n);
    if (before.some((line) => line.includes('work.step('))) return 'late-name';
    return isEffect(lines.slice(n + 1).find((line) => isEffect(line) || isExit(line)) ?? '') ? 'ok' : 'unused-name';
  });
}

/** Whether code calls `alsoOnce` with a name alone. */
export const lacksFacts = (code: string): boolean => /^[^*/\n]*work\.alsoOnce\((?!.*, \{ )/m.test(code);
