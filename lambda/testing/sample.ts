/** Turns the event that a unit test describes into a claimed event. */
import { decodeValue } from '../core/encoding/attribute-value.ts';
import { stringifyJson } from '../core/encoding/json.ts';
import type { JsonValue } from '../core/handler/handler.ts';
import type { Claim } from '../core/inbox/claim.ts';
import {
  bodyEventId,
  consumerEventId,
  inboxEventId,
  inboxKey,
  OUTBOX_SOURCE,
  sha256Hex,
} from '../core/inbox/inbox-key.ts';
import { decodeStepRecord, encodeStepRecord, type StepRecord } from '../core/inbox/step-record.ts';
import { forTenant, isTenantName } from '../core/inbox/tenant-keys.ts';
import { epochMs, toIso } from '../core/time.ts';
import { UserError } from '../core/user-error.ts';

/** A test event. Only `body` is required. */
export interface Sample<Body> {
  readonly body: Body;
  /** The event ID. @default the hash of the body, as for a provider without IDs */
  readonly id?: string;
  /** @default 'sample' */
  readonly type?: string;
  /** @default 'test' */
  readonly source?: string;
  /** The tenant's ID, as `findTenant` returns it. @default none */
  readonly tenant?: string;
  /** Request headers, with lowercase names. @default none */
  readonly headers?: Readonly<Record<string, string>>;
  /** @default 2026-01-01T00:00:00Z */
  readonly receivedAt?: Date;
  readonly occurredAt?: Date;
}

const DEFAULT_RECEIPT = new Date('2026-01-01T00:00:00Z');

/** Builds the claim that an attempt at the sample would hold. */
export function claimFor(
  sample: Sample<unknown>,
  options: { readonly attempt?: number; readonly finishedSteps?: Readonly<Record<string, unknown>> },
): Claim {
  const source = qualify(sample.source ?? 'test', sample.tenant);
  const { type = 'sample', headers = {}, occurredAt, receivedAt = DEFAULT_RECEIPT } = sample;
  const rawBody = Buffer.from(stringifyJson(sample.body as JsonValue));
  const bodyHash = sha256Hex(rawBody);
  const toEventId = source === OUTBOX_SOURCE ? consumerEventId : inboxEventId;
  const eventId = sample.id === undefined ? bodyEventId(bodyHash) : toEventId(sample.id);
  const finishedAt = toIso(epochMs(receivedAt.getTime()));
  const finished = Object.entries(options.finishedSteps ?? {}).map(([name, value]): readonly [string, StepRecord] => [
    name,
    decodeStepRecord(decodeValue(encodeStepRecord({ value, finishedAt }))),
  ]);
  return {
    token: 'test',
    attempts: options.attempt ?? (finished.length > 0 ? 2 : 1),
    failures: 0,
    lastError: undefined,
    generation: 0,
    isNew: true,
    notes: {},
    receivedAt: epochMs(receivedAt.getTime()),
    steps: Object.fromEntries(finished),
    event: {
      source,
      eventId,
      key: inboxKey(source, eventId),
      types: [type],
      body: sample.body,
      rawBody,
      bodyHash,
      headers,
      receivedAt: epochMs(receivedAt.getTime()),
      occurredAt: occurredAt === undefined ? undefined : epochMs(occurredAt.getTime()),
    },
  };
}

/** @throws UserError for an ID that `findTenant` could not return. */
export function qualify(source: string, tenant: string | undefined): string {
  if (tenant === undefined || isTenantName(tenant)) return forTenant(source, tenant);
  throw new UserError('tenant must have 1 to 100 letters, digits, dots, hyphens and underscores.');
}
