import type { ComponentChildren, VNode } from 'preact';
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { visible } from '../format.ts';
import { indentJson, type Match, pageOffsets } from '../payload-text.ts';
import { Scrollable } from './layout.tsx';

/** `findStart` chooses what to mark and show first in the indented text. */
type CodeProps = Readonly<{ text: string; label: string; findStart?: (text: string) => Match | undefined }>;

/** Shows text, indented and highlighted if it is JSON. Long text is paged, with a search over all pages. */
export function Code({ text: raw, label, findStart }: CodeProps): VNode {
  const { text, isJson, offsets } = useMemo(() => {
    const json = indentJson(raw);
    const shown = visible(json ?? raw);
    return { text: shown, isJson: json !== undefined, offsets: pageOffsets(shown) };
  }, [raw]);
  const pageOf = (at: number): number => offsets.findLastIndex((offset) => offset <= at);
  const [{ page, match }, setPosition] = useState<{ page: number; match?: Match }>(() => {
    const start = findStart?.(text);
    return start === undefined ? { page: 0 } : { page: pageOf(start.at), match: start };
  });
  const input = useRef<HTMLInputElement>(null);
  const pre = useRef<HTMLPreElement>(null);

  const content = useMemo(() => {
    const [start, end] = [offsets[page], offsets[page + 1]];
    const part = (from?: number, to?: number) => (isJson ? highlight(text.slice(from, to)) : text.slice(from, to));
    if (match === undefined || match.at < 0) return part(start, end);
    return (
      <>
        {part(start, match.at)}
        <mark>{match.term}</mark>
        {part(match.at + match.term.length, end)}
      </>
    );
  }, [text, isJson, offsets, page, match]);
  useLayoutEffect(() => {
    pre.current?.parentElement?.scrollTo(0, 0);
    const { scrollX, scrollY } = window;
    pre.current?.querySelector('mark')?.scrollIntoView({ block: 'center' });
    // Only a search may move the page.
    if ((input.current?.value ?? '') === '') window.scrollTo(scrollX, scrollY);
  }, [content]);

  function findNext(event: Event): void {
    event.preventDefault();
    const term = input.current?.value ?? '';
    const next = text.indexOf(term, match?.term === term ? match.at + 1 : 0);
    const at = next < 0 ? text.indexOf(term) : next;
    if (term === '') setPosition({ page });
    else setPosition({ page: at < 0 ? page : pageOf(at), match: { at, term } });
  }

  return (
    <div class="code">
      {offsets.length > 1 && (
        <div class="card-head spread">
          <form class="row" onSubmit={findNext}>
            <input ref={input} size={16} aria-label={`Find in ${label}`} placeholder={`Find in ${label}`} />
            <button type="submit">Find next</button>
            <span role="status">{match?.at === -1 && 'No match'}</span>
          </form>
          <div class="row">
            <span class="muted">
              Part {page + 1} of {offsets.length}
            </span>
            <button type="button" disabled={page === 0} onClick={() => setPosition({ page: page - 1 })}>
              Previous
            </button>
            <button
              type="button"
              disabled={page === offsets.length - 1}
              onClick={() => setPosition({ page: page + 1 })}
            >
              Next
            </button>
          </div>
        </div>
      )}
      <Scrollable label={label}>
        <pre ref={pre}>{content}</pre>
      </Scrollable>
    </div>
  );
}

/** Captures the value at the end of an indented line. A line cut by a page break does not match and stays plain. */
const LINE = /^( *(?:"(?:[^"\\]|\\.)*": )?)(".*"|[-\d][\d.eE+-]*|true|false|null)(,?\n?)$/;

const highlight = (json: string): ComponentChildren =>
  json.split(/(?<=\n)/).map((line) => {
    const [, before, value, after] = LINE.exec(line) ?? [];
    if (value === undefined) return line;
    return [
      before,
      <span key="value" class={value.startsWith('"') ? 'string' : 'literal'}>
        {value}
      </span>,
      after,
    ];
  });
