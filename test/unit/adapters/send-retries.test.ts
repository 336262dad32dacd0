import { describe, expect, it } from 'vitest';
import { queueUnavailable } from '../../../lambda/adapters/queue-unavailable.ts';
import { sendBatch } from '../../../lambda/adapters/sqs/send-batch.ts';
import { sendMessage } from '../../../lambda/adapters/sqs/send-message.ts';
import { createSendRetries } from '../../../lambda/adapters/sqs/send-retries.ts';
import { plus } from '../../../lambda/core/time.ts';
import { createManualClock, T0 } from '../../support/manual-clock.ts';
import { createMemoryQueues } from '../../support/memory-queues.ts';
import { sdkError } from '../../support/protocol.ts';

const URL = 'https://sqs.example/events';
const BATCH = [{ MessageBody: 'a' }, { MessageBody: 'b' }];
const SERVER_ERROR = sdkError('InternalError', { $fault: 'server' });

function setUp(remainingMs = 10_000) {
  const clock = createManualClock();
  const queues = createMemoryQueues(clock);
  const logged: unknown[] = [];
  const retries = createSendRetries({
    sqs: queues.client,
    clock,
    telemetry: { warn: (_, { reason }) => void logged.push(reason) },
  });
  const invocation = { endsAt: plus(T0, remainingMs), signal: new AbortController().signal };
  const run = <Result>(send: () => Promise<Result>) => retries.during(send)(undefined, invocation);
  return {
    clock,
    queues,
    logged,
    retries,
    run,
    sendOne: () => run(() => sendMessage(retries.sqs, URL, { MessageBody: 'a' })),
    sendTwo: async () => (await run(() => sendBatch(retries.sqs, URL, BATCH))).map(({ kind }) => kind),
    queued: () => queues.messages(URL).map(({ body }) => body),
    failFor(ms: number, error: Error) {
      queues.before = () => {
        if (clock.now() < T0 + ms) throw error;
      };
    },
  };
}

describe('a send to SQS', () => {
  it.each([
    ['InternalError', SERVER_ERROR],
    ['ECONNRESET', Object.assign(new Error('socket hang up'), { code: 'ECONNRESET' })],
    ['RequestThrottled', sdkError('RequestThrottled', { $fault: 'client' })],
  ])('is retried through five seconds of %s, and logs the cause', async (reason, error) => {
    const [single, batch] = [setUp(), setUp()];
    single.failFor(5000, error);
    batch.failFor(5000, error);

    await single.sendOne();
    await batch.sendTwo();

    expect([single.queued(), batch.queued()]).toEqual([['a'], ['a', 'b']]);
    expect([single.logged, batch.logged]).toEqual([[reason], [reason]]);
  });

  it('repeats only the entries that failed inside an HTTP 200', async () => {
    const { queues, clock, sendTwo, queued } = setUp();
    queues.refuses = (body) => body === 'a' && clock.now() < T0 + 500;

    expect(await sendTwo()).toEqual(['sent', 'sent']);
    expect(queued()).toEqual(['b', 'a']);
  });

  it('still reports the sent entries when the retry of the others fails', async () => {
    const { queues, clock, sendTwo, failFor } = setUp();
    queues.refuses = (body) => body === 'a';
    clock.onWait = () => failFor(Infinity, SERVER_ERROR);

    expect(await sendTwo()).toEqual(['not-sent', 'sent']);
  });

  it.each([
    [10_000, 8000],
    [900_000, 10_000],
  ])(
    'that keeps failing, with %i ms left in the invocation, stops retrying just before %i ms',
    async (remainingMs, limit) => {
      const { clock, failFor, sendOne } = setUp(remainingMs);
      failFor(Infinity, SERVER_ERROR);

      await expect(sendOne()).rejects.toMatchObject({ code: 'QUEUE_UNAVAILABLE' });
      expect(Math.ceil((clock.now() - T0) / 1000) * 1000).toBe(limit);
    },
  );

  it('is not repeated when permission is denied', async () => {
    const { clock, failFor, sendOne, logged } = setUp();
    failFor(Infinity, sdkError('AccessDenied', { $fault: 'client' }));

    await expect(sendOne()).rejects.toThrow('AccessDenied');
    expect([clock.waits, logged]).toEqual([[], ['AccessDenied']]);
  });

  it('retries the S3 upload of the message body during a brief outage', async () => {
    const { clock, retries, run } = setUp();
    const bodies = retries.bodies({
      get: async () => undefined,
      async put(key) {
        if (clock.now() < T0 + 500) throw queueUnavailable('put a body', SERVER_ERROR);
        return { bucket: 'b', key };
      },
    });

    expect(await run(() => bodies.put('k', Buffer.of(1)))).toEqual({ bucket: 'b', key: 'k' });
  });
});
