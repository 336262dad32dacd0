import { isRecord } from '../../core/unknown-value.ts';

/** Sets a value at a path, creating the intermediate objects. */
export function setAt(target: Record<string, unknown>, path: readonly string[], value: unknown): void {
  const [name, ...rest] = path;
  if (name === undefined) return;
  const own = Object.hasOwn(target, name) ? target[name] : undefined;
  const inner = isRecord(own) ? own : {};
  if (rest.length > 0) setAt(inner, rest, value);
  Object.defineProperty(target, name, {
    value: rest.length === 0 ? value : inner,
    enumerable: true,
    writable: true,
    configurable: true,
  });
}

/** Expands space-separated, dotted paths below `root`, which is empty for the body itself. */
export const pathsUnder = (root: string, ...lines: readonly string[]): readonly (readonly string[])[] =>
  lines.flatMap((line) => line.split(' ')).map((path) => (root === '' ? path : `${root}.${path}`).split('.'));
