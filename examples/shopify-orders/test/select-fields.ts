type Selection = Map<string, Selection>;

/** Keeps only the fields that a GraphQL query names, as Shopify does. `data` already uses the query's aliases. */
export function selectFields(data: object, query: string): unknown {
  const bare = query.replaceAll(/\(.*?\)/gs, '').replaceAll(/:\s*\w+/g, '');
  const tokens = bare.slice(bare.indexOf('{') + 1).match(/\.\.\.\s*on\s+\w+\s*\{|\w+|[{}]/g) ?? [];
  return select(data, parse(tokens));
}

/** Consumes the tokens up to the brace that closes the selection. */
function parse(tokens: string[], selection: Selection = new Map()): Selection {
  for (let token = tokens.shift(); token !== undefined && token !== '}'; token = tokens.shift()) {
    if (token.startsWith('...')) {
      parse(tokens, selection);
      continue;
    }
    const inner: Selection = selection.get(token) ?? new Map();
    selection.set(token, inner);
    if (tokens[0] !== '{') continue;
    tokens.shift();
    parse(tokens, inner);
  }
  return selection;
}

function select(value: unknown, selection: Selection): unknown {
  if (Array.isArray(value)) return value.map((each) => select(each, selection));
  if (typeof value !== 'object' || value === null || selection.size === 0) return value;
  return Object.fromEntries([...selection].map(([name, inner]) => [name, select(Reflect.get(value, name), inner)]));
}
