/** Indentation multiplies the size of deeply nested JSON. Past this length it is shown as sent. */
const MAX_FORMATTED_CHARACTERS = 32 * 1024 * 1024;

/** Small enough for a browser to highlight and lay out without a pause. */
export const PAGE_CHARACTERS = 30_000;

/**
 * Indents JSON by changing whitespace only, so numbers, escapes, key order and repeated keys stay as sent.
 *
 * @returns `undefined` if the text is not JSON or would grow too large.
 */
export function indentJson(text: string): string | undefined {
  try {
    JSON.parse(text);
  } catch {
    return undefined;
  }
  const tokens = /\[\s*\]|\{\s*\}|["{}[\],:]|[^\s"{}[\],:]+/g;
  let output = '';
  let depth = 0;
  const newline = (change: number): string => {
    depth += change;
    return `\n${'  '.repeat(depth)}`;
  };
  for (let match = tokens.exec(text); match !== null; match = tokens.exec(text)) {
    const [token] = match;
    if (token === '"') {
      tokens.lastIndex = endOfString(text, match.index);
      output += text.slice(match.index, tokens.lastIndex);
    } else if (token === '{' || token === '[') output += token + newline(1);
    else if (token === '}' || token === ']') output += newline(-1) + token;
    else if (token === ',') output += token + newline(0);
    else output += token === ':' ? ': ' : token.replace(/\s+/, '');
    if (output.length > MAX_FORMATTED_CHARACTERS) return undefined;
  }
  return output;
}

/**
 * Finds the end of a JSON string. It uses a loop, because a regular expression overflows the stack on a string of
 * several megabytes.
 */
function endOfString(text: string, start: number): number {
  let at = start + 1;
  while (text[at] !== '"') at += text[at] === '\\' ? 2 : 1;
  return at + 1;
}

/** The offset of each page. Pages end at a line break where possible, and never inside a surrogate pair. */
export function pageOffsets(text: string): readonly number[] {
  const offsets = [0];
  for (let start = 0; text.length - start > PAGE_CHARACTERS; offsets.push(start)) {
    const page = text.slice(start, start + PAGE_CHARACTERS);
    const lineEnd = page.lastIndexOf('\n') + 1;
    start += lineEnd > PAGE_CHARACTERS / 2 ? lineEnd : page.replace(/[\ud800-\udbff]$/, '').length;
  }
  return offsets;
}

export type Match = Readonly<{ at: number; term: string }>;

/**
 * Finds an event's ID in an indented batch. Its entry is an element of an array that holds every part of the ID, and is
 * at `batchIndex` among the elements of its depth. Meta nests its events, so otherwise it is the one deepest holder.
 */
export function findEntry(json: string, eventId: string, batchIndex: number): Match | undefined {
  // The ID of a Messenger event ends in its type, which is not in the body.
  const parts = eventId.replace(/\|(messaging|standby)(\.\w+)?$/, '').split('|');
  const patterns = parts.map(toValuePattern);
  const byDepth = Map.groupBy(json.matchAll(/^ {2,16}(?=\{$)/gm), ([indent]) => indent);
  const levels = [...byDepth].map(([indent, starts]) =>
    starts.map(({ index }) => {
      const element = json.slice(index, json.indexOf(`\n${indent}}`, index) + 1);
      const isGroupOfEvents = /"(statuses|messages|messaging|standby)": \[/.test(element);
      if (isGroupOfEvents) return undefined;
      const [first, ...others] = patterns.map((pattern) => pattern.exec(element));
      return first && !others.includes(null) ? { at: index + first.index, term: first[0] } : undefined;
    }),
  );
  const deepest = levels.map((level) => level.filter(Boolean)).findLast((holders) => holders.length > 0);
  return levels.map((level) => level[batchIndex]).find(Boolean) ?? (deepest?.length === 1 ? deepest[0] : undefined);
}

/** Matches the text as a field's whole value. Some providers escape each slash. */
function toValuePattern(text: string): RegExp {
  const escaped = JSON.stringify(text).slice(1, -1).replaceAll(/\W/g, '\\$&').replaceAll('\\/', '\\\\?/');
  return new RegExp(`(?<=": "?)${escaped}(?="?,?\\n)`);
}

/** Returns `undefined` for bytes that are not UTF-8. */
export function decodeText(bytes: ArrayBuffer): string | undefined {
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    return undefined;
  }
}
