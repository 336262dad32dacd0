/**
 * Sends publications to EventBridge.
 *
 * `PutEvents` responds with 200 in two cases that lose the event. A failed entry is reported in the response. An entry
 * for a bus that does not exist is accepted and dropped, so the bus is looked up first.
 *
 * @see https://docs.aws.amazon.com/eventbridge/latest/userguide/eb-putevents.html
 */
import { summarise } from '../../../core/failure.ts';
import type { Clock } from '../../../core/ports.ts';
import { MAX_TYPE_CHARACTERS, type Publication, type PublishResult } from '../../../core/publication.ts';
import { type EpochMs, plus, seconds } from '../../../core/time.ts';
import { DescribeEventBusCommand, type EventBridgeClient, PutEventsCommand } from './eventbridge-client.ts';
import { failureOf, tooLarge } from './send-failure.ts';

/**
 * The limit on the UTF-8 bytes of an entry's `Source`, `DetailType`, `Detail` and `Resources`.
 * @see https://docs.aws.amazon.com/eventbridge/latest/APIReference/API_PutEvents.html
 */
const MAX_ENTRY_BYTES = 1024 * 1024;

/**
 * The errors of a request or an entry that blame the entry itself.
 * @see https://docs.aws.amazon.com/eventbridge/latest/APIReference/API_PutEventsResultEntry.html
 */
const PERMANENT = ['ValidationException', 'InvalidArgument', 'MalformedDetail'];

/**
 * How long a bus is assumed to exist. Checking before every send would exceed the account's fixed quota of 50 checks a second.
 * @see https://docs.aws.amazon.com/eventbridge/latest/userguide/eb-quota.html
 */
const CHECK_LIFE = /* @__PURE__ */ seconds(60);

/** How long a failed check is not repeated, so that a missing bus does not use up that quota for the others. */
const FAILURE_LIFE = /* @__PURE__ */ seconds(5);

/** How long a bus is assumed to exist while its checks are throttled. This bounds the loss if it was deleted meanwhile. */
const THROTTLED_LIFE = /* @__PURE__ */ seconds(300);

export interface Buses {
  send(arn: string, publication: Publication, signal: AbortSignal): Promise<PublishResult>;
  /** Returns why the bus cannot be used, or `undefined` if it is assumed to exist. */
  check(arn: string): Promise<string | undefined>;
}

export function createBuses(client: Pick<EventBridgeClient, 'send'>, clock: Pick<Clock, 'now'>): Buses {
  const checks = new Map<string, { readonly until: EpochMs; readonly problem: Promise<string | undefined> }>();
  const trustedUntil = new Map<string, EpochMs>();

  function check(arn: string): Promise<string | undefined> {
    const at = clock.now();
    const last = checks.get(arn);
    if (last !== undefined && at < last.until) return last.problem;
    const problem: Promise<string | undefined> = client.send(new DescribeEventBusCommand({ Name: arn })).then(
      () => void trustedUntil.set(arn, plus(at, THROTTLED_LIFE)),
      (error: unknown) => {
        if (summarise(error).name !== 'ThrottlingException') trustedUntil.delete(arn);
        const [trusted, retryAt] = [trustedUntil.get(arn), plus(clock.now(), FAILURE_LIFE)];
        const isTrusted = trusted !== undefined && clock.now() < trusted;
        checks.set(arn, { until: isTrusted && trusted < retryAt ? trusted : retryAt, problem });
        return isTrusted ? undefined : `DescribeEventBus failed with ${failureOf(error, []).reason}`;
      },
    );
    checks.set(arn, { until: plus(at, CHECK_LIFE), problem });
    return problem;
  }

  async function send(arn: string, publication: Publication, abortSignal: AbortSignal): Promise<PublishResult> {
    const { key, source: Source, tenant, type: DetailType, eventId, body } = publication;
    const Detail = body.trimStart().startsWith('{') ? body : `{"body":${body}}`;
    const Resources = [`oncehook:${key}`, `oncehook:event:${eventId}`];
    if (tenant !== undefined) Resources.push(`oncehook:tenant:${tenant}`);
    const bytes = [Source, DetailType, Detail, ...Resources].reduce((sum, text) => sum + Buffer.byteLength(text), 0);
    if (bytes > MAX_ENTRY_BYTES) return tooLarge(bytes, MAX_ENTRY_BYTES);
    // Rules match on the type, so a shortened one would silently match none.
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
