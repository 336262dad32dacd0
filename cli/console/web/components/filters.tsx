import type { VNode } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { navigate, type ViewProps } from '../route.ts';

/** The URL holds UTC; `datetime-local` inputs hold the browser's time. */
function toLocalTime(iso: string): string {
  const date = new Date(iso);
  const localMs = date.getTime() - date.getTimezoneOffset() * 60_000;
  return Number.isNaN(localMs) ? '' : new Date(localMs).toISOString().slice(0, 16);
}

type Field = HTMLInputElement | HTMLSelectElement;

/** A field's value in the URL. A time has no seconds, so that the To filter includes its whole minute. */
const queryValueOf = ({ type, value }: Field): string =>
  type === 'datetime-local' && value !== '' ? `${new Date(value).toISOString().slice(0, 16)}Z` : value.trim();

/** The fields are uncontrolled, so that a live update does not reset what the operator is typing. */
export function Filters({ session, query }: ViewProps): VNode {
  const container = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    for (const field of container.current?.querySelectorAll<HTMLInputElement>('[name]') ?? []) {
      const value = query[field.name] ?? '';
      // Not every local time converts back to itself, and the year 0002 is on the way to 2027.
      if (queryValueOf(field) !== value) field.value = field.type === 'datetime-local' ? toLocalTime(value) : value;
    }
  }, [query]);

  const apply = ({ currentTarget: field }: { readonly currentTarget: Field }): void =>
    navigate('events', { ...query, cursor: undefined, [field.name]: queryValueOf(field) });

  return (
    <div class="filters" ref={container}>
      <label>
        Source
        <select name="source" onChange={apply}>
          <option value="">All sources</option>
          {session.sources.map(({ name }) => (
            <option key={name}>{name}</option>
          ))}
        </select>
      </label>
      {(query['tenant'] !== undefined || session.sources.some(({ hasTenants }) => hasTenants)) && (
        <label>
          Tenant
          <input name="tenant" placeholder="All tenants" spellcheck={false} onChange={apply} />
        </label>
      )}
      <label>
        Status
        <select name="status" onChange={apply}>
          <option value="">All statuses</option>
          {session.statuses.map((status) => (
            <option key={status}>{status}</option>
          ))}
        </select>
      </label>
      <label>
        From
        <input name="from" type="datetime-local" max="9999-12-31T23:59" onChange={apply} />
      </label>
      <label>
        To
        <input name="to" type="datetime-local" max="9999-12-31T23:59" onChange={apply} />
      </label>
      <label>
        Type
        <input name="type" placeholder="All types" spellcheck={false} onChange={apply} />
      </label>
      <label>
        Release
        <input name="release" placeholder="All releases" spellcheck={false} onChange={apply} />
      </label>
      {session.hasConsumer && (
        <label>
          Messages
          <select name="messageStatus" onChange={apply}>
            <option value="">Any or none</option>
            {session.messageStatuses.map((status) => (
              <option key={status}>{status}</option>
            ))}
          </select>
        </label>
      )}
    </div>
  );
}
