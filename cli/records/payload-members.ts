/** Walks a payload. The sender controls its shape, so no shape may exhaust the stack or the heap. */
import { parseJson } from '../../lambda/core/encoding/json.ts';
import { isRecord } from '../../lambda/core/unknown-value.ts';
import { looksLikeJson } from '../../lambda/providers/engine/form.ts';

/** Longer than any path that is shown. Without a limit, memory grows with the square of a payload's depth. */
const MAX_PATH_CHARACTERS = 500;

/**
 * How deeply JSON inside strings is parsed. Each level parses nearly the whole text again. Encoders double the backslashes
 * at each one, so no body has room for this many unless it spells them as `\u005c`.
 */
const MAX_EMBEDDINGS = 24;

/** The values of one array, object or text of JSON. */
interface Siblings {
  readonly path: string;
  readonly values: readonly unknown[];
  /** An object's keys, which extend the path. */
  readonly names?: readonly string[];
  readonly embeddings: number;
  visited: number;
}

/**
 * Yields every member of a payload, with its path. It keeps no member that it has passed, because a list of them takes
 * a hundred times the memory of the body.
 *
 * @param onTooDeep Called if a part of the payload is left out.
 */
export function* membersOf(
  payload: unknown,
  shown = (name: string): string => name,
  onTooDeep?: () => void,
): Generator<readonly [path: string, member: unknown]> {
  const pending: Siblings[] = [{ path: '', values: [payload], embeddings: 0, visited: 0 }];
  for (let siblings = pending.pop(); siblings !== undefined; siblings = pending.pop()) {
    const { values, names, embeddings, visited } = siblings;
    if (visited === values.length) continue;
    siblings.visited += 1;
    if (siblings.visited < values.length) pending.push(siblings);
    const [name, member] = [names?.[visited], values[visited]];
    const path = name === undefined ? siblings.path : extended(siblings.path, `.${shown(name)}`);
    yield [path, member];
    if (Array.isArray(member)) pending.push({ path: extended(path, '[]'), values: member, embeddings, visited: 0 });
    else if (typeof member === 'object' && member !== null)
      pending.push({ path, values: Object.values(member), names: Object.keys(member), embeddings, visited: 0 });
    else if (typeof member === 'string' && looksLikeJson(member)) {
      if (embeddings === MAX_EMBEDDINGS) onTooDeep?.();
      else pending.push({ path, values: [embeddedJson(member)], embeddings: embeddings + 1, visited: 0 });
    }
  }
}

const extended = (path: string, step: string): string => `${path}${step.slice(0, MAX_PATH_CHARACTERS - path.length)}`;

/** Parses JSON inside a string, such as the `Message` of an SNS notification. */
function embeddedJson(text: string): unknown {
  try {
    return parseJson(text);
  } catch {
    return null;
  }
}

/**
 * Returns a function that divides an event into parts, each with one member at `depth`, and searches them. It reuses
 * the result for a member of the previous event, because thousands of Meta's events can share one list of contacts.
 */
export function byParts<Result>(
  depth: number,
  search: (part: unknown) => Result,
): (event: unknown) => readonly Result[] {
  let previous: { readonly event: unknown; readonly results: readonly Result[] } | undefined;
  const ofMembers = new Map<string, (member: unknown) => readonly Result[]>();
  const searchMember = ([name, member]: readonly [string, unknown]): readonly Result[] =>
    ofMembers.getOrInsertComputed(name, () => byParts(depth - 1, (part) => search({ [name]: part })))(member);
  return (event) => {
    if (previous === undefined || previous.event !== event) {
      const members = depth > 0 && isRecord(event) ? Object.entries(event) : [];
      previous = { event, results: members.length === 0 ? [search(event)] : members.flatMap(searchMember) };
    }
    return previous.results;
  };
}
