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

/** Finds an event in an indented batch, by its ID or a part of it that is the value of exactly one field. */
export function findEntry(json: string, eventId: string): Match | undefined {
  for (const term of [eventId, ...eventId.split('|')]) {
    const escaped = term.replaceAll(/\W/g, '\\$&');
    const [first, second] = json.matchAll(new RegExp(`(?<=": "?)${escaped}(?="?,?\\n)`, 'g'));
    if (first !== undefined && second === undefined) return { at: first.index, term };
  }
  return undefined;
}

/** Returns `undefined` for bytes that are not UTF-8. */
export function decodeText(bytes: ArrayBuffer): string | undefined {
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    return undefined;
  }
}
