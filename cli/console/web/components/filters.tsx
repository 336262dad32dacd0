import type { VNode } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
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
      <TimeFilter name="from" label="From" isSet={query['from'] !== undefined} onChange={apply} />
      <TimeFilter name="to" label="To" isSet={query['to'] !== undefined} onChange={apply} />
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

interface TimeProps {
  readonly name: string;
  readonly label: string;
  /** Whether the URL has this filter. */
  readonly isSet: boolean;
  readonly onChange: (event: { readonly currentTarget: Field }) => void;
}

/** A browser shows a date without its time, but gives it no value, and fires no change event. */
function TimeFilter({ name, label, isSet, onChange }: TimeProps): VNode {
  const [isIncomplete, setIncomplete] = useState(false);
  const check = ({ currentTarget }: { readonly currentTarget: Field }): void =>
    setIncomplete(currentTarget.validity.badInput);
  return (
    <>
      <label>
        {label}
        <input
          name={name}
          type="datetime-local"
          max="9999-12-31T23:59"
          onChange={onChange}
          onInput={check}
          onKeyUp={check}
          onBlur={check}
        />
      </label>
      {isIncomplete && !isSet && (
        <p class="notice warning" role="status">
          {label} is not applied until it has a whole date and a time of day.
        </p>
      )}
    </>
  );
}
