import { readFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';

interface SourceMap {
  readonly sources: readonly string[];
  readonly mappings: string;
}

/**
 * Creates a function that replaces positions in `bundle` with source positions, such as `lambda/pay.ts:12:5`.
 * It reads `<bundle>.map` on first use, so successful events pay nothing, unlike with `--enable-source-maps`.
 * Without a readable map it returns the stack unchanged.
 */
export function createStackMapper(bundle: string): (stack: string) => string {
  let map: SourceMap | undefined;
  const positions = new Map<string, string | undefined>();

  return (stack) =>
    stack.replace(/(file:\/\/\S+):(\d+):(\d+)(?=\)?$)/gm, (frame, url: string, line: string, column: string) => {
      if (url !== pathToFileURL(bundle).href) return frame;
      map ??= readMap(`${bundle}.map`);
      if (!positions.has(frame)) positions.set(frame, findPosition(map, Number(line), Number(column)));
      return positions.get(frame) ?? frame;
    });
}

/** Maps a stack trace of the running function. Frames of dependencies, Oncehook included, contain `node_modules/`. */
export const mapStack: (stack: string) => string = /* @__PURE__ */ createStackMapper(import.meta.filename);

function readMap(file: string): SourceMap {
  try {
    const { sources, mappings }: SourceMap = JSON.parse(readFileSync(file, 'utf8'));
    return { sources, mappings };
  } catch {
    return { sources: [], mappings: '' };
  }
}

const BASE64 = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/';
const COMMA = 44;
const SEMICOLON = 59;

/**
 * Scans to the last segment at or before a position; lines and columns count from 1. Node's `SourceMap` class would keep
 * an array per segment, and a bundle with a few SDKs has millions of segments.
 *
 * @see https://tc39.es/ecma426/#sec-mappings
 */
function findPosition({ sources, mappings }: SourceMap, line: number, column: number): string | undefined {
  const digits = Int8Array.from({ length: 128 }, (_, code) => BASE64.indexOf(String.fromCharCode(code)));
  let at = 0;
  const hasField = (): boolean => at < mappings.length && digits[mappings.charCodeAt(at)] !== -1;
  const readField = (): number => {
    let value = 0;
    for (let shift = 0, digit = 32; digit >= 32; shift += 5) {
      digit = digits[mappings.charCodeAt(at++)] ?? 0;
      value |= (digit & 31) << shift;
    }
    return value & 1 ? -(value >>> 1) : value >>> 1;
  };

  let [bundleLine, bundleColumn, source, sourceLine, sourceColumn] = [1, 1, 0, 1, 1];
  let isMapped = false;
  while (at < mappings.length && bundleLine <= line) {
    const code = mappings.charCodeAt(at);
    if (code === SEMICOLON) [bundleLine, bundleColumn] = [bundleLine + 1, 1];
    if (code === SEMICOLON || code === COMMA) {
      at += 1;
      continue;
    }
    bundleColumn += readField();
    if (bundleLine === line && bundleColumn > column) break;
    isMapped = bundleLine === line && hasField();
    if (!hasField()) continue;
    source += readField();
    sourceLine += readField();
    sourceColumn += readField();
    // The optional fifth field is a name.
    if (hasField()) readField();
  }
  return isMapped ? `${sources[source]}:${sourceLine}:${sourceColumn}` : undefined;
}
