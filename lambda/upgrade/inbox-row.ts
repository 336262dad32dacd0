/** Adds to a stored inbox row the attributes that earlier releases did not write, as far as they can be derived. */
import type { Fields } from '../core/encoding/fields.ts';
import type { FailureKind, FailureKinds } from '../core/failure-kind.ts';
import { ALSO_SOURCE } from '../core/inbox/change-name.ts';
import { AMBIGUOUS_ID } from '../core/inbox/inbox-row.ts';
import { isRecord } from '../core/unknown-value.ts';

/** Returns the row's attributes as this release would have stored them. */
export const upgradeRow = (row: Fields): Fields => withUnconfirmedSteps(upgradeOlderRow(row));

/** Up to 0.24.0, only the message of the note `unconfirmed` named its steps. */
function withUnconfirmedSteps(row: Fields): Fields {
  const { unconfirmed: note } = row;
  if (!isRecord(note) || note['steps'] !== undefined) return row;
  const [, names, words] =
    /^steps? ((?:\S+, )*\S+) may have acted (since|for a twin at)/.exec(String(note['message'])) ?? [];
  return { ...row, unconfirmed: { ...note, steps: names?.split(', '), ofTwin: words === 'for a twin at' } };
}

function upgradeOlderRow(row: Fields): Fields {
  const { lastError, source, expiresAt } = row;
  // Up to 0.23.1, the row of an `alsoOnce` name expired with its dedup window.
  if (expiresAt !== undefined && String(source).startsWith(ALSO_SOURCE)) return { ...row, dedupUntil: expiresAt };
  if (!isRecord(lastError) || lastError['kind'] !== undefined) return row;
  return {
    ...row,
    lastError: { ...lastError, ...kindsInMessage(String(lastError['message']), String(row['type'])) },
    // Up to 0.23.1, a row did not say whether `Permanent` came from a step. A cause suggests that a call failed.
    ...(row['status'] === 'parked' &&
      lastError['name'] === 'Permanent' &&
      'causes' in lastError && { awaitsRedrive: true }),
    // Before 0.2.0, only the last error said that an event's ID was ambiguous.
    ...(row['ambiguity'] === undefined && lastError['name'] === AMBIGUOUS_ID && { ambiguity: lastError }),
  };
}

/** Up to 0.23.1, only these words told one kind of failure from another. */
const WORDS: readonly (readonly [FailureKind, RegExp])[] = [
  ['erased', /^erased$/],
  ['slot-wait', /^waiting for a slot of the topic's rateLimit$/],
  ['unrecorded-step', /^record a step:/],
  ['timeout-in-step', /^the handler was still waiting in step /],
  ['timeout', /^the handler was still waiting/],
  ['route-busy', /db\.route is busy\.$/],
  ['commit-busy', /^other transactions kept/],
  ['commit-unknown', /^(the commit got no response|The event was applied)/],
];

const kindIn = (message: string): FailureKind | undefined => WORDS.find(([, words]) => words.test(message))?.[0];

function kindsInMessage(message: string, topic: string): FailureKinds {
  const quotedAt = message.indexOf('the handler was still waiting', 1);
  return {
    kind: message === `the consumer has no handler for the topic ${topic}` ? 'no-handler' : kindIn(message),
    quotedKind: quotedAt === -1 ? undefined : kindIn(message.slice(quotedAt)),
  };
}

/**
 * Whether an item is a *marker*. Releases from 0daabcc to 0.23.1 wrote one under each earlier ID of an event that had no row
 * there, so that the release before them would see a duplicate during a deployment. It is no event's row, so reads omit it.
 *
 * A marker can have the current ID of another event. So it makes a duplicate only of an event that an earlier release has
 * identified, and the claim of any other replaces it.
 */
export const isMarker = (item: object | undefined): boolean => item !== undefined && 'markerOf' in item;

/** The condition of that claim. It fails if another worker has replaced the marker first. */
export const STILL_MARKER = 'attribute_exists(markerOf)';
