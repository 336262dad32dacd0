import { createHash } from 'node:crypto';
import { inboxKey, OUTBOX_SOURCE, outboxId, sha256Hex } from '../../../lambda/core/inbox/inbox-key.ts';
import { type Scenario, SELF_TEST_SOURCE } from '../../../lambda/core/self-test.ts';
import { milliseconds, seconds } from '../../../lambda/core/time.ts';
import { memberAt } from '../../../lambda/core/unknown-value.ts';
import { UserError } from '../../../lambda/core/user-error.ts';
import type { Deployment } from '../../aws/deployment.ts';
import type { SelfTestAccess } from '../../aws/self-test-access.ts';
import type { Context } from '../../toolkit/context.ts';

export interface RunDeps extends Pick<Context, 'clock' | 'chance' | 'post'> {
  readonly deployment: Deployment;
  readonly access: SelfTestAccess;
  readonly interruption: AbortSignal;
}

/** A synthetic event, with the keys of everything that it can leave behind. */
export interface SyntheticEvent {
  readonly scenario: Scenario;
  readonly body: string;
  readonly key: string;
  readonly messageId: string;
  /** The inbox key of the consumed message. */
  readonly messageKey: string;
}

/** Shorter than the default delay of the sweep, which would hide a broken stream. */
const TIMEOUT = seconds(60);
const POLL_INTERVAL = milliseconds(250);

/** A JSON body with multibyte characters. A large one has 2 MB that compress badly, so history stores it in S3 too. */
export function buildBody(id: string, type: Scenario): string {
  const padding = type === 'large' ? createHash('shake256', { outputLength: 1_500_000 }).digest('base64') : '';
  return JSON.stringify({ id, type, text: 'Zoë, 東京, 🧾', padding });
}

/** Creates an event with a new ID. */
export function buildEvent({ chance }: RunDeps, scenario: Scenario): SyntheticEvent {
  const id = `${scenario}-${chance.token()}`;
  const key = inboxKey(SELF_TEST_SOURCE, id);
  const messageId = outboxId(key, 1);
  return { scenario, body: buildBody(id, scenario), key, messageId, messageKey: inboxKey(OUTBOX_SOURCE, messageId) };
}

/** Polls until `isDone`. @throws UserError with `advice` after a minute, or when interrupted. */
export async function waitUntil(
  { clock, interruption }: RunDeps,
  isDone: () => Promise<boolean>,
  advice: string,
): Promise<void> {
  const deadline = clock.now() + TIMEOUT;
  while (!(await isDone())) {
    if (interruption.aborted) throw new UserError('interrupted');
    if (clock.now() >= deadline) throw new UserError(`timed out. ${advice}`);
    await clock.sleep(POLL_INTERVAL);
  }
}

/** Waits until an inbox row is processed, and returns its handler's `value`. @throws UserError with the error of a failed attempt. */
export async function resultOf(deps: RunDeps, key: string, advice: string): Promise<unknown> {
  const inbox = await deps.deployment.inbox();
  let result: unknown;
  const isProcessed = async (): Promise<boolean> => {
    const record = await inbox.read(key);
    if (record?.lastError !== undefined) throw new UserError(record.lastError.message);
    result = memberAt(record?.result, 'value');
    return record?.row.status === 'processed';
  };
  await waitUntil(deps, isProcessed, advice);
  return result;
}

/** Deletes the event's rows, history record and bodies. */
export async function deleteEvent(
  { access, deployment }: RunDeps,
  { scenario, body, key, messageId, messageKey }: SyntheticEvent,
): Promise<void> {
  await access.deleteItem('outbox', messageId);
  await Promise.all([
    access.deleteItem('inbox', key),
    access.deleteItem('inbox', messageKey),
    access.deleteItem('sequences', key),
  ]);
  const record = await (await deployment.history())?.read(key);
  if (record !== undefined) await access.deleteItem('history', key);
  if (record?.bodyId !== undefined) await access.deleteHistoryBody(record.bodyId);
  if (scenario === 'large') await access.deleteQueuedBody(`${SELF_TEST_SOURCE}/${sha256Hex(body)}`);
}
