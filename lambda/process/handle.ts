/**
 * Handle: runs the user's code for a claimed event and says how it ended.
 */

import type { AttributeValue } from '../core/encoding/attribute-value.ts';
import { isOncehookError } from '../core/errors.ts';
import type { EventRule, SourceRule, WebhookEvent } from '../core/handler/handler.ts';
import { isPermanent, isRetryLater, Permanent } from '../core/handler/handler-errors.ts';
import type { Claim } from '../core/inbox/claim.ts';
import { type EventOrder, readOrder } from '../core/inbox/order.ts';
import { toIso } from '../core/time.ts';
import { textAt } from '../providers/engine/read-location.ts';
import { runAround } from './hooks.ts';
import { encodeResult, type UnitOfWork } from './unit-of-work.ts';
import { invalidWork } from './writes.ts';

/** How an attempt failed. */
export type AttemptFailure =
  | { readonly kind: 'failed'; readonly error: unknown }
  | { readonly kind: 'permanent'; readonly error: unknown }
  | { readonly kind: 'retry-later'; readonly error: unknown; readonly seconds: number };

export type Handled =
  | { readonly kind: 'done'; readonly result: AttributeValue | undefined; readonly order: EventOrder | undefined }
  | AttemptFailure;

export async function handle<Body>(rule: SourceRule<Body>, claim: Claim, unit: UnitOfWork): Promise<Handled> {
  let handled: Handled;
  try {
    const event = await toWebhookEvent(rule, claim);
    const order = rule.order === undefined ? undefined : readOrder(rule.order, event);
    unit.order = order;
    const run = () => rule.handle(event, unit.work);
    const result = encodeResult(await (rule.around === undefined ? run() : runAround(rule.around, event, run)));
    handled = { kind: 'done', result, order };
  } catch (error) {
    handled = toFailure(error);
  }
  // Also after a failure: a step that runs on would be called a second time by the next attempt.
  const [forgotten] = await unit.close();
  return handled.kind === 'done' && forgotten !== undefined
    ? toFailure(invalidWork(`step ${forgotten} was still running when the handler returned; await it`))
    : handled;
}

/** Sorts an error: some can never pass, some ask for time, the rest is an ordinary failure. */
export function toFailure(error: unknown): AttemptFailure {
  if (isRetryLater(error)) return { kind: 'retry-later', error, seconds: error.seconds };
  if (isPermanent(error)) return { kind: 'permanent', error };
  if (isOncehookError(error) && error.code === 'INVALID_WORK') return { kind: 'permanent', error };
  return { kind: 'failed', error };
}

async function toWebhookEvent<Body>(rule: SourceRule<Body>, claim: Claim): Promise<WebhookEvent<Body>> {
  const { event } = claim;
  requireVersion(rule, event.body);
  return {
    source: event.source,
    id: event.eventId,
    type: event.types[0],
    body: await validated(rule, event.body),
    rawBody: event.rawBody,
    headers: event.headers,
    receivedAt: toIso(claim.receivedAt),
    occurredAt: event.occurredAt === undefined ? undefined : toIso(event.occurredAt),
  };
}

/** A field that has moved is absent and nothing throws, so a body of another version is not read at all. */
function requireVersion({ version }: Pick<SourceRule, 'version'>, body: unknown): void {
  if (version === undefined) return;
  const written = textAt({ json: version.json }, {}, body) ?? version.is;
  if (written === version.is) return;
  throw new Permanent(`its body is written in version ${written}, and its handler is for ${version.is}`);
}

// Without a schema the body is what the handler's type says it is: the handler's own claim.
async function validated<Body>(rule: EventRule<Body>, body: unknown): Promise<Body> {
  if (rule.schema === undefined) return body as Body;
  const outcome = await rule.schema['~standard'].validate(body);
  if (outcome.issues === undefined) return outcome.value;
  const [issue] = outcome.issues;
  const error = new Permanent(
    `the body does not match the schema at ${pathOf(issue?.path)}: ${outcome.issues.length} problem(s)`,
  );
  // For `onOutcome`; never logged.
  throw Object.assign(error, { issues: outcome.issues });
}

// The path alone: a validator's message may quote the value.
const pathOf = (path: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined): string =>
  path === undefined || path.length === 0
    ? 'its root'
    : path.map((part) => String(typeof part === 'object' ? part.key : part)).join('.');
