/** Refuses to clear an event whose messages would be sent twice; see `lambda/process/check-replay.ts`. */
import { Option } from 'commander';
import { shareRead } from '../../lambda/core/inbox/dedup-window.ts';
import type { HistoryEntry, InboxRecord } from '../../lambda/core/inbox/inbox-record.ts';
import { once } from '../../lambda/core/once.ts';
import { days } from '../../lambda/core/time.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import { hasForgottenMessages } from '../../lambda/process/check-replay.ts';
import { unavailable } from '../base/expected-error.ts';
import { deployedWindow } from '../toolkit/deployed-window.ts';
import type { EventServices } from './event-services.ts';

type Services = Pick<EventServices, 'deployment' | 'inbox' | 'clock'>;

export type RepeatOptions = Pick<HistoryEntry, 'repeatMessages'>;

export const repeatMessagesOption = (): Option =>
  new Option(
    '--repeat-messages',
    'include events whose messages are older than the dedup window (may send them twice)',
  );

export const FORGOTTEN =
  'its messages are older than the dedup window, so a consumer would apply them again. If that is harmless, add --repeat-messages';

/** Returns a test for whether applying an event again could repeat a message that the operator has not accepted. */
export function createRepeatsMessages(
  { deployment, inbox, clock }: Services,
  { repeatMessages }: RepeatOptions,
): (event: InboxRecord) => Promise<boolean> {
  const readWindow = once(() => deployment.inspection().then(deployedWindow).catch(unavailable));
  const readWindows = shareRead(inbox.readWindows);
  const readRow = async (key: string) => (await inbox.read(key))?.row;
  return async ({ row }) => {
    if (repeatMessages === true || row.topics === undefined) return false;
    // An unknown window may be the shortest one.
    const window = (await readWindow()) ?? days(1);
    return hasForgottenMessages(row, { now: clock.now(), window, readWindows, readRow });
  };
}

/** @throws UserError if applying the event again could repeat a message. */
export async function requireRemembered(services: Services, event: InboxRecord, options: RepeatOptions): Promise<void> {
  if (await createRepeatsMessages(services, options)(event))
    throw new UserError(`This event was applied, and ${FORGOTTEN}. Nothing was changed.`);
}
