/** Reads a stored body as the receiver did, and finds the entries of a batch. */

import { entryHashOf, inboxEventId } from '../../lambda/core/inbox/inbox-key.ts';
import { withoutTenant } from '../../lambda/core/inbox/tenant-keys.ts';
import { originalSource } from '../../lambda/core/repair.ts';
import { fieldsOf, valueAt } from '../../lambda/core/unknown-value.ts';
import { readBody } from '../../lambda/identity/parse-body.ts';
import { adyen } from '../../lambda/providers/adyen.ts';
import { eventsAt } from '../../lambda/providers/engine/batch.ts';
import { idAt } from '../../lambda/providers/engine/event-id.ts';
import type { AnyPreset } from '../../lambda/providers/engine/preset.ts';
import { meta } from '../../lambda/providers/meta.ts';
import { twilio } from '../../lambda/providers/twilio.ts';
import { twitch } from '../../lambda/providers/twitch.ts';
import type { StoredEvent } from '../aws/operator-history.ts';
import { unavailable } from '../base/expected-error.ts';
import type { HistoryServices } from './event-services.ts';
import { payloadOf } from './stored-payload.ts';

/** A deployed definition has no functions. These presets split a batch, or name its entries, with some. */
const WITH_CODE: Readonly<Record<string, () => AnyPreset>> = { adyen, meta, twilio, twitch };

const hasCode = ({ id }: AnyPreset): boolean => id.some((location) => 'derive' in location);

const withCode = (provider: AnyPreset): AnyPreset =>
  (hasCode(provider) ? WITH_CODE[provider.name]?.() : undefined) ?? provider;

export type ProviderOf = (source: string) => AnyPreset | undefined;

/** Returns the function that gives the preset of a source, a tenant's source or a repair, if it is still deployed. */
export async function readProviders({ deployment }: Pick<HistoryServices, 'deployment'>): Promise<ProviderOf> {
  const sources = await deployment.sources().catch(unavailable);
  return (source) => sources?.get(withoutTenant(originalSource(source)))?.provider;
}

/** @returns `undefined` if the payload is not JSON or a form. */
export async function parsePayload(
  stored: StoredEvent,
  provider: AnyPreset | undefined,
): Promise<{ readonly value: unknown } | undefined> {
  const { bytes, received } = await payloadOf(stored);
  const isForm = received === undefined && provider?.body === 'json-or-form';
  return readBody({ body: isForm ? 'json-or-form' : 'json-or-form-payload' }, bytes);
}

/** Whether the preset's deliveries have entries. It is `undefined` without a preset. */
export const isBatched = (provider: AnyPreset | undefined): boolean | undefined =>
  provider && (provider.batch ?? provider.explode) !== undefined;

export const entriesOf = (provider: AnyPreset | undefined, body: unknown): readonly unknown[] | undefined =>
  provider !== undefined && isBatched(provider) ? eventsAt(withCode(provider), body) : undefined;

/** An entry, with what recognizes it in another batch. Some providers change a field in each retry, and some give no ID. */
export interface Entry {
  readonly body: unknown;
  /** Absent for the only event of a source without batches, and so is `hash`. */
  readonly position: number | undefined;
  /** The provider's ID, as an event ID. */
  readonly id: string | undefined;
  readonly hash: string | undefined;
}

/** @returns the parsed body or else its text, and its entries if the preset can split it. */
export async function readEntries(
  stored: StoredEvent,
  provider: AnyPreset | undefined,
): Promise<{ readonly value: unknown; readonly entries?: readonly Entry[] | undefined }> {
  const parsed = await parsePayload(stored, provider);
  if (parsed === undefined) return { value: Buffer.from((await payloadOf(stored)).bytes).toString() };
  if (provider === undefined) return parsed;
  const preset = withCode(provider);
  // The functions of a user's own preset are not deployed, so its entries are recognized by their hashes alone.
  const readable = preset === provider && hasCode(provider) ? { id: [] } : preset;
  function identify(body: unknown, position?: number): Entry {
    const id = idAt(readable, {}, body);
    return { body, position, id: id && inboxEventId(id), hash: entryHashOf({ itemIndex: position, body }) };
  }
  const { value } = parsed;
  return { value, entries: isBatched(provider) ? entriesOf(provider, value)?.map(identify) : [identify(value)] };
}

/**
 * WhatsApp lists every sender of a change beside each of its messages, but a contact belongs only to the events that name
 * it. The receiver cannot narrow that, because the hashes of entries are stored.
 */
export function withNamedContacts(event: unknown): unknown {
  const value = fieldsOf(fieldsOf(event)['value']);
  const { contacts } = value;
  const own = ['messages', 'statuses'].flatMap((list) => Object.values(fieldsOf(valueAt(value, [list, '0']))));
  if (!Array.isArray(contacts) || own.length === 0) return event;
  const named = contacts.filter((contact) => Object.values(fieldsOf(contact)).some((id) => own.includes(id)));
  return { ...fieldsOf(event), value: { ...value, contacts: named } };
}
