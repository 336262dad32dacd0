/** Reads a stored body as the receiver did, and finds the entries of a batch. */
import { entryHashOf, inboxEventId } from '../../lambda/core/inbox/inbox-key.ts';
import { withoutTenant } from '../../lambda/core/inbox/tenant-keys.ts';
import { originalSource } from '../../lambda/core/repair.ts';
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

/** Returns the function that gives the preset of a source, a tenant's source or a repair, if it is still deployed. */
export async function readProviders({
  deployment,
}: Pick<HistoryServices, 'deployment'>): Promise<(source: string) => AnyPreset | undefined> {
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

export const entriesOf = (provider: AnyPreset | undefined, body: unknown): readonly unknown[] | undefined =>
  provider === undefined || (provider.batch ?? provider.explode) === undefined
    ? undefined
    : eventsAt(withCode(provider), body);

/** What recognizes an entry in another batch. Some providers change a field in each retry, and some give no ID. */
export interface EntryIdentity {
  /** The provider's ID, as an event ID. */
  readonly id: string | undefined;
  readonly hash: string | undefined;
}

/** @returns `undefined` if the body is not a batch of this preset. */
export async function identifyEntries(
  stored: StoredEvent,
  provider: AnyPreset,
): Promise<readonly EntryIdentity[] | undefined> {
  const parsed = await parsePayload(stored, provider);
  const preset = withCode(provider);
  // The functions of a user's own preset are not deployed, so its entries are recognized by their hashes alone.
  const readable = preset === provider && hasCode(provider) ? { id: [] } : preset;
  return (parsed && entriesOf(provider, parsed.value))?.map((body, itemIndex) => {
    const id = idAt(readable, {}, body);
    return { id: id && inboxEventId(id), hash: entryHashOf({ itemIndex, body }) };
  });
}
