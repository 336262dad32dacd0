/**
 * Splits a query into statements as PostgreSQL does, with `standard_conforming_strings` on, which is its default. Every
 * query of a handler is scanned, so the scan stops only at quotes, comments and semicolons.
 *
 * @see https://www.postgresql.org/docs/current/sql-syntax-lexical.html
 */

/** One statement of a query. */
export interface Statement {
  /** Its text, with a space in place of each comment, string and quoted identifier. */
  readonly code: string;
  /** Its last quoted identifier, without the quotes. */
  readonly quotedName: string | undefined;
}

/** A semicolon, or what opens a comment or quoted text. Within a word, `e'` and `$` open nothing. */
const MARK = /--|\/\*|[;"']|(?<![\w$\x80-\uffff])(?:[eE]'|\$(?!\d)[\w\x80-\uffff]*\$)/g;

const LINE_END = /[\r\n]/g;
const COMMENT_MARK = /\/\*|\*\//g;
const ESCAPE_OR_QUOTE = /\\.|'/gs;

/** Returns the statements that are not empty. Text that is never closed ends the query, which PostgreSQL rejects. */
export function splitSql(sql: string): readonly Statement[] {
  const statements: Statement[] = [];
  let code = '';
  let quotedName: string | undefined;
  // Whether only whitespace and comments have followed an escape string. A quote then continues that string.
  let followsEscapes = false;
  let at = 0;

  for (let found = find(MARK, sql, at); found !== null; found = find(MARK, sql, at)) {
    const [mark] = found;
    const between = sql.slice(at, found.index);
    const start = found.index + mark.length;
    code += between;
    followsEscapes &&= between.trim() === '';
    if (mark === '--' || mark === '/*') {
      at = mark === '--' ? (find(LINE_END, sql, start)?.index ?? sql.length) : endOfComment(sql, start);
      code += ' ';
      continue;
    }

    followsEscapes = mark === "e'" || mark === "E'" || (mark === "'" && followsEscapes);
    if (mark !== ';') {
      at = followsEscapes ? endOfEscapeString(sql, start) : endOfQuoted(sql, start, mark);
      if (mark === '"') quotedName = sql.slice(start, at - 1).replaceAll('""', '"');
      code += ' ';
      continue;
    }

    at = start;
    if (isInBody(code)) code += mark;
    else {
      statements.push({ code, quotedName });
      [code, quotedName] = ['', undefined];
    }
  }
  statements.push({ code: code + sql.slice(at), quotedName });
  return statements.filter((statement) => statement.code.trim() !== '');
}

function find(pattern: RegExp, sql: string, from: number): RegExpExecArray | null {
  pattern.lastIndex = from;
  return pattern.exec(sql);
}

/** Block comments nest. */
function endOfComment(sql: string, start: number): number {
  let at = start;
  for (let depth = 1; depth > 0;) {
    const found = find(COMMENT_MARK, sql, at);
    if (found === null) return sql.length;
    depth += found[0] === '/*' ? 1 : -1;
    at = found.index + 2;
  }
  return at;
}

function endOfEscapeString(sql: string, start: number): number {
  let found = find(ESCAPE_OR_QUOTE, sql, start);
  while (found !== null && found[0] !== "'") found = find(ESCAPE_OR_QUOTE, sql, found.index + 2);
  return found === null ? sql.length : found.index + 1;
}

/** A doubled quote stands for itself. A dollar quote has no escapes. */
function endOfQuoted(sql: string, start: number, quote: string): number {
  let end = sql.indexOf(quote, start);
  while (end >= 0 && quote === sql[end + 1]) end = sql.indexOf(quote, end + 2);
  return end < 0 ? sql.length : end + quote.length;
}

/**
 * Whether a semicolon after `code` belongs to its statement. The body of a function and the actions of a rule can have
 * semicolons, and the body's `END` does not commit.
 */
function isInBody(code: string): boolean {
  const kind = /^\s*create\s+(?:or\s+replace\s+)?(function|procedure|rule)\b/i.exec(code)?.[1]?.toLowerCase();
  if (kind === undefined) return false;
  if (kind === 'rule') return code.split('(').length > code.split(')').length;
  return /\bbegin\s+atomic\b/i.test(code) && !/(;|\bbegin\s+atomic)\s*end\s*$/i.test(code);
}
