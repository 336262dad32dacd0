import type { VNode } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { Query } from '../request.ts';
import { navigate } from '../route.ts';

/** Searches by event ID or tag from any view. `/` focuses it. */
export function SearchBox({ query, hasHistory }: { readonly query: Query; readonly hasHistory: boolean }): VNode {
  const { q = '' } = query;
  const [text, setText] = useState(q);
  const input = useRef<HTMLInputElement>(null);
  const label = hasHistory ? 'Search by event ID or tag' : 'Search by event ID';

  useLayoutEffect(() => {
    // Do not reset the text when the search was cleared while the box has the focus: the user has emptied the box and
    // may already be typing a new search.
    if (q !== '' || document.activeElement !== input.current) setText(q);
  }, [q]);
  useLayoutEffect(() => {
    const focus = (event: KeyboardEvent): void => {
      if (event.key !== '/' || document.activeElement?.matches('input, textarea, select')) return;
      event.preventDefault();
      input.current?.focus();
      input.current?.select();
    };
    addEventListener('keydown', focus);
    return () => removeEventListener('keydown', focus);
  }, []);

  function search(event: Event): void {
    event.preventDefault();
    navigate('events', { ...query, q: input.current?.value.trim(), cursor: undefined });
  }

  return (
    <form class="search" onSubmit={search}>
      <input
        ref={input}
        type="search"
        aria-label={label}
        placeholder={label}
        spellcheck={false}
        value={text}
        onInput={(event) => {
          setText(event.currentTarget.value);
          if (event.currentTarget.value === '' && q !== '') search(event);
        }}
      />
      <kbd>/</kbd>
    </form>
  );
}
