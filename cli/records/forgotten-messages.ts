/**
 * An event's row can outlast the consumer's rows for its messages: it never expires if the event has no time, and each replay
 * renews it. Applying the event again then emits messages that nothing recognizes as duplicates.
 */
import { Option } from 'commander';
import { mayBeForgotten, shareRead } from '../../lambda/core/inbox/dedup-window.ts';
import { consumerKey } from '../../lambda/core/inbox/inbox-key.ts';
import type { InboxRecord } from '../../lambda/core/inbox/inbox-record.ts';
import { once } from '../../lambda/core/once.ts';
import { days } from '../../lambda/core/time.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import { isRemembered } from '../../lambda/process/check-replay.ts';
import { unavailable } from '../base/expected-error.ts';
import { deployedWindow } from '../toolkit/deployed-window.ts';
import { readRows } from './emissions.ts';
import type { EventServices } from './event-services.ts';
import { messageIdsOf } from './messages.ts';

type Services = Pick<EventServices, 'deployment' | 'inbox' | 'clock'>;

export interface RepeatOptions {
  readonly repeatMessages?: true | undefined;
}

export const repeatMessagesOption = (): Option =>
  new Option(
    '--repeat-messages',
    'include events whose messages are older than the dedup window (may send them twice)',
  );

export const FORGOTTEN =
  'its messages are older than the dedup window, so a consumer would apply them again. If that is harmless, add --repeat-messages';

/** Returns a test for whether applying an event again could repeat a message that the operator has not accepted. */
export function createRepeatsMessages(
  services: Services,
  { repeatMessages }: RepeatOptions,
): (event: InboxRecord) => Promise<boolean> {
  const { deployment, inbox, clock } = services;
  const readWindow = once(() => deployment.inspection().then(deployedWindow).catch(unavailable));
  const readWindows = shareRead(inbox.readWindows);
  return async (event) => {
    if (repeatMessages === true || idsOf(event).length === 0) return false;
    // An unknown window may be the shortest one.
    if (!(await mayBeForgotten(event.row, clock.now(), (await readWindow()) ?? days(1), readWindows))) return false;
    return hasForgottenMessages(services, event);
  };
}

const idsOf = (event: InboxRecord): readonly string[] => messageIdsOf({ record: undefined, inbox: event });

/** For an event that is older than the dedup window: whether the consumer lacks the row of one of its messages. */
export async function hasForgottenMessages(
  {
    inbox,
    clock,
  }: { readonly inbox: Pick<Services['inbox'], 'readMany'>; readonly clock: Pick<Services['clock'], 'now'> },
  event: InboxRecord,
): Promise<boolean> {
  const keys = idsOf(event).map(consumerKey);
  const rows = await readRows(inbox, keys);
  return keys.some((key) => !isRemembered(rows.get(key)?.row, clock.now()));
}

/** @throws UserError if applying the event again could repeat a message. */
export async function requireRemembered(services: Services, event: InboxRecord, options: RepeatOptions): Promise<void> {
  if (await createRepeatsMessages(services, options)(event))
    throw new UserError(`This event was applied, and ${FORGOTTEN}. Nothing was changed.`);
}
