import type { Terminal } from '../../base/ports.ts';
import { abridged, plural, printable } from '../../base/printable.ts';
import { type RecordedEvent, splitKey } from '../../records/event-summary.ts';
import { countOf, nameOf } from '../../records/report.ts';
import type { PayloadResult } from '../../records/search-payloads.ts';

/** What a search by `--payload-value` has learned, besides its results. */
export interface PayloadFindings {
  /** The search's `onPayload`. */
  add(event: RecordedEvent, result: PayloadResult): void;
  /** The keys of the events whose body alone is erased. Nothing says whose they are, so they must not be discarded. */
  readonly erasedBodies: ReadonlySet<string>;
  /** Notes that a batch's body is erased with the results, so that a value elsewhere in it is no gap. */
  include(bodyId: string): void;
  /** One line for each reason why history may have the value outside the results, such as an unreadable payload. */
  gaps(): readonly string[];
  /** Prints the number of matches for each field, and the gaps. */
  print(terminal: Pick<Terminal, 'note'>): void;
}

const MAX_FIELDS_SHOWN = 10;

/** Collects the findings of a search. Its memory does not grow with the number of payloads that lack the value. */
export function createPayloadFindings(): PayloadFindings {
  const fields = new Map<string, number>();
  const unreadable = new Map<string, { readonly count: number; readonly key: string }>();
  const erasedBodies = new Set<string>();
  /** The batch bodies that have the value, each with the key of one event, or `undefined` once an entry has matched. */
  const batches = new Map<string | undefined, string | undefined>();
  const such = (key: string): string => `such as ${nameOf(splitKey(key))}`;

  const gaps = (): readonly string[] => [
    ...[...unreadable].map(([why, { count, key }]) => `Could not search ${countOf(count)}, ${such(key)}: ${why}.`),
    ...[...batches.values()].flatMap((key) =>
      key === undefined
        ? []
        : `The batch of ${nameOf(splitKey(key))} has the value outside the events that were searched. Erasing that event with --whole-batch removes it.`,
    ),
  ];

  return {
    add({ record: { key, bodyId } }, result) {
      if (result.kind === 'match') {
        for (const field of result.fields) fields.set(field, (fields.get(field) ?? 0) + 1);
        batches.set(bodyId, undefined);
      } else if (result.kind === 'elsewhere-in-batch' && !batches.has(bodyId)) batches.set(bodyId, key);
      else if (result.kind === 'body-erased') erasedBodies.add(key);
      else if (result.kind === 'unreadable')
        unreadable.set(result.why, { key, count: (unreadable.get(result.why)?.count ?? 0) + 1 });
    },
    erasedBodies,
    include: (bodyId) => void batches.set(bodyId, undefined),
    gaps,
    print({ note }) {
      const shown = [...fields].sort(([, a], [, b]) => b - a).slice(0, MAX_FIELDS_SHOWN);
      const counts = shown.map(([field, count]) => `${printable(abridged(field))} (${count})`);
      if (fields.size > shown.length) counts.push(`and ${plural(fields.size - shown.length, 'other field')}`);
      if (fields.size > 0) note(`Matches by field: ${counts.join(', ')}`);
      if (erasedBodies.size > 0)
        note(
          `The payload of ${countOf(erasedBodies.size)} is partly erased. Erasing by any --payload-value completes that.`,
        );
      for (const gap of gaps()) note(gap);
    },
  };
}
