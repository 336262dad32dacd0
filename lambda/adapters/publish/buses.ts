/**
 * Sends publications to EventBridge.
 *
 * `PutEvents` responds with 200 in two cases that lose the event. A failed entry is reported in the response. An entry
 * for a bus that does not exist is accepted and dropped, so the bus is looked up first.
 *
 * @see https://docs.aws.amazon.com/eventbridge/latest/userguide/eb-putevents.html
 */
import type { Clock } from '../../core/ports.ts';
import type { Publication, PublishResult } from '../../core/publication.ts';
import { between, type EpochMs, seconds } from '../../core/time.ts';
import { DescribeEventBusCommand, type EventBridgeClient, PutEventsCommand } from './eventbridge-client.ts';
import { failureOf, tooLarge } from './send-failure.ts';

/**
 * The limit on the UTF-8 bytes of an entry's `Source`, `DetailType`, `Detail` and `Resources`.
 * @see https://docs.aws.amazon.com/eventbridge/latest/APIReference/API_PutEvents.html
 */
const MAX_ENTRY_BYTES = 1024 * 1024;

/** @see https://docs.aws.amazon.com/eventbridge/latest/APIReference/API_PutEventsRequestEntry.html */
const MAX_TYPE_CHARACTERS = 128;

/**
 * The errors of a request or an entry that blame the entry itself.
 * @see https://docs.aws.amazon.com/eventbridge/latest/APIReference/API_PutEventsResultEntry.html
 */
const PERMANENT = ['ValidationException', 'InvalidArgument', 'MalformedDetail'];

/** How long a bus is assumed to exist. Checking before every send would exceed the quota of `DescribeEventBus`. */
const CHECK_LIFE = /* @__PURE__ */ seconds(60);

export interface Buses {
  send(arn: string, publication: Publication, signal: AbortSignal): Promise<PublishResult>;
  /** Returns why the bus cannot be used, or `undefined` if it existed within the last minute. */
  check(arn: string): Promise<string | undefined>;
}

export function createBuses(client: Pick<EventBridgeClient, 'send'>, clock: Pick<Clock, 'now'>): Buses {
  const checks = new Map<string, { readonly at: EpochMs; readonly problem: Promise<string | undefined> }>();

  function check(arn: string): Promise<string | undefined> {
    const at = clock.now();
    const last = checks.get(arn);
    if (last !== undefined && between(last.at, at) < CHECK_LIFE) return last.problem;
    const problem = client.send(new DescribeEventBusCommand({ Name: arn })).then(
      () => undefined,
      (error: unknown) => {
        checks.delete(arn);
        return `DescribeEventBus failed with ${failureOf(error, []).reason}`;
      },
    );
    checks.set(arn, { at, problem });
    return problem;
  }

  async function send(arn: string, publication: Publication, abortSignal: AbortSignal): Promise<PublishResult> {
    const { key, source: Source, tenant, type: DetailType, eventId, body } = publication;
    const Detail = body.trimStart().startsWith('{') ? body : `{"body":${body}}`;
    const Resources = [`oncehook:${key}`, `oncehook:event:${eventId}`];
    if (tenant !== undefined) Resources.push(`oncehook:tenant:${tenant}`);
    const bytes = [Source, DetailType, Detail, ...Resources].reduce((sum, text) => sum + Buffer.byteLength(text), 0);
    if (bytes > MAX_ENTRY_BYTES) return tooLarge(bytes, MAX_ENTRY_BYTES);
    if ([...DetailType].length > MAX_TYPE_CHARACTERS)
      return { kind: 'refused', reason: `a bus accepts a type of at most ${MAX_TYPE_CHARACTERS} characters` };
    const problem = await check(arn);
    if (problem !== undefined) return { kind: 'failed', reason: problem };
    try {
      const Entries = [{ EventBusName: arn, Source, DetailType, Detail, Resources }];
      const response = await client.send(new PutEventsCommand({ Entries }), { abortSignal });
      const { EventId: id, ErrorCode: code, ErrorMessage: message } = response.Entries?.[0] ?? {};
      if (code) return { kind: PERMANENT.includes(code) ? 'refused' : 'failed', reason: `${code}: ${message}` };
      return id && !response.FailedEntryCount
        ? { kind: 'accepted', id }
        : { kind: 'failed', reason: 'the response does not confirm the entry' };
    } catch (error) {
      return failureOf(error, PERMANENT);
    }
  }

  return { check, send };
}
