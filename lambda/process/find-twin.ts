/**
 * Whether a change that was given a name was applied as another event, where the commit would say so too late or not at all:
 * - before a step, because the commit refuses the twin only when the outside was asked a second time;
 * - for an event older than the dedup window. Its own row, as of a parked one, proves that it was not applied. Of its twin
 *   it proves nothing, and a name that is missing may have been forgotten.
 */

import type { InboxStore } from '../adapters/dynamodb/inbox-store.ts';
import type { ChangeName } from '../core/inbox/change-name.ts';
import type { Claim } from '../core/inbox/claim.ts';
import { decideClaim } from '../core/inbox/claim-decision.ts';
import { OUTBOX_SOURCE } from '../core/inbox/inbox-key.ts';
import type { InboxRow } from '../core/inbox/inbox-row.ts';
import type { FailureSummary } from '../core/outcome.ts';
import type { Clock } from '../core/ports.ts';

/** Why the event is not to be applied. */
export type TwinFound =
  | { readonly kind: 'applied-as'; readonly key: string }
  /** It cannot be proven that there was none: somebody must decide. */
  | { readonly kind: 'forgotten' };

/** @param isOld Whether the name may be gone although it was taken. */
export async function findTwin(
  deps: { readonly inbox: Pick<InboxStore, 'read'>; readonly clock: Pick<Clock, 'now'> },
  claim: Claim,
  name: ChangeName,
  isOld: boolean,
): Promise<TwinFound | undefined> {
  const row = (await deps.inbox.read(name.key)) ?? (await readSharedName(deps.inbox, name));
  if (row?.appliedAs === claim.event.key) return undefined;
  const found = row === undefined ? 'forgotten' : decideClaim(row, claim.token, deps.clock.now()).kind;
  if (found === 'duplicate' && row?.appliedAs !== undefined) return { kind: 'applied-as', key: row.appliedAs };
  return found === 'forgotten' && isOld ? { kind: 'forgotten' } : undefined;
}

/** The row of a name that a message took under an earlier release. */
async function readSharedName(
  inbox: Pick<InboxStore, 'read'>,
  { sharedKey }: ChangeName,
): Promise<InboxRow | undefined> {
  const row = sharedKey === undefined ? undefined : await inbox.read(sharedKey);
  return row?.appliedAs?.startsWith(OUTBOX_SOURCE) === true ? row : undefined;
}

/** The error of an event that is parked because its twin may have been forgotten. */
export const TWIN_FORGOTTEN: FailureSummary = {
  name: 'TwinForgotten',
  message: 'the change may have been applied as another event, which is older than the dedup window',
};
