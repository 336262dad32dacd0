/** Runs release 0.20.0, which applies a WhatsApp placeholder as any event, beside the current code. */
import { createHmac } from 'node:crypto';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { createReceiveFunction } from '../../../lambda/entry/receive-function.ts';
import { createWorkFunction } from '../../../lambda/entry/work-function.ts';
import * as api from '../../../lambda/oncehook.ts';
import { toApiEvent } from '../../support/api-event.ts';
import { CONFIG } from '../../support/config.ts';
import { aWhatsAppNumber } from '../../support/history/a-whatsapp-number.ts';
import { HISTORY_CONFIG } from '../../support/history-table.ts';
import { createMemoryBodies } from '../../support/memory-bodies.ts';
import { EVENTS, MAX_ATTEMPTS } from '../../support/receiver.ts';
import { invocationOf, loadRuntime, partsOf } from '../../support/releases/previous-runtime.ts';
import { batchOf, PLACEHOLDER, TEXT } from '../../support/whatsapp.ts';

const RELEASES = { older: loadRuntime('0.20.0'), current: { ...api, createReceiveFunction, createWorkFunction } };
type Release = keyof typeof RELEASES;

const HOUR = 3_600_000;

const oneOf = fc.constantFrom;
const aRelease = oneOf<Release>('older', 'current');
const aType = oneOf('text', 'unsupported');
const aStep = fc.oneof(
  fc.record({ post: oneOf([PLACEHOLDER], [TEXT], [PLACEHOLDER, TEXT], [TEXT, PLACEHOLDER]), by: aRelease }),
  fc.record({ work: oneOf<number>(0, 5000, 61_000, 400_000), by: aRelease }),
  fc.record({ pause: oneOf<number>(2000, HOUR) }),
  fc.record({ type: aType, failure: oneOf('failed', 'parked', 'postponed', undefined) }),
  fc.record({ redrive: oneOf('console', 'command line') }),
);
type Step = typeof aStep extends fc.Arbitrary<infer T> ? T : never;

const aHistory = fc.record({
  process: oneOf('inline', 'queued'),
  retryFor: oneOf(undefined, HOUR),
  steps: fc
    .tuple(
      oneOf('failed', 'parked'),
      oneOf('failed', 'parked', undefined),
      fc.array(aStep, { size: 'max', maxLength: 14 }),
    )
    // A history ends at its first commit, so most begin with failures.
    .map(([text, placeholder, steps]): readonly Step[] => [
      { type: 'text', failure: text },
      { type: 'unsupported', failure: placeholder },
      ...steps,
    ]),
});

/** Both releases on one stack. */
async function twoReleases(source: object) {
  const h = await aWhatsAppNumber({ source });
  const { objects } = createMemoryBodies();
  const reported: unknown[] = [];
  const eventEnded = (event: object, outcome: object) => reported.push([h.clock.now(), event, outcome]);
  const functionsOf = (runtime: (typeof RELEASES)['older']) => {
    const config = { ...CONFIG, maxAttempts: MAX_ATTEMPTS };
    const parts = {
      ...partsOf(h),
      telemetry: { ...partsOf(h).telemetry, eventEnded },
      sources: h.sourcesOf(runtime),
      sqs: h.queues.client,
      secretsManager: { send: async () => ({ SecretString: '{"whatsapp":["secret"]}' }) },
      history: { ...HISTORY_CONFIG, objects, withTimeout: <T>(write: Promise<T>) => write },
    };
    return { receive: runtime.createReceiveFunction(config, parts), work: runtime.createWorkFunction(config, parts) };
  };
  const functions = { older: functionsOf(RELEASES.older), current: functionsOf(RELEASES.current) };

  async function post(release: Release, messages: readonly object[]): Promise<void> {
    const body = JSON.stringify(batchOf(...messages));
    const signature = createHmac('sha256', 'secret').update(body).digest('hex');
    const request = toApiEvent('whatsapp', { body, headers: { 'x-hub-signature-256': `sha256=${signature}` } });
    expect((await functions[release].receive(request, invocationOf(h))).statusCode).toBe(200);
  }

  async function workAll(release: Release, queue: string = EVENTS): Promise<void> {
    for (let message = h.queues.receive(queue, 720_000); message; message = h.queues.receive(queue, 720_000)) {
      const { batchItemFailures } = await functions[release].work({ Records: [message] }, invocationOf(h));
      if (batchItemFailures.length === 0) h.queues.delete(queue, message.messageId);
    }
  }

  async function take(steps: readonly Step[], only?: Release): Promise<void> {
    for (const step of steps) {
      h.clock.advance('pause' in step ? step.pause : 1);
      if ('post' in step) await post(only ?? step.by, step.post);
      if ('work' in step) await h.pass(step.work, (queue) => workAll(only ?? step.by, queue));
      if ('redrive' in step) h.redrive(step.redrive);
      if ('type' in step && step.failure) h.failures.set(step.type, step.failure);
      else if ('type' in step) h.failures.delete(step.type);
    }
  }
  return { ...h, reported, take };
}

/** The handler recovers, and an operator redrives whatever is parked. */
const RECOVERY: readonly Step[] = [
  { type: 'text', failure: undefined },
  { type: 'unsupported', failure: undefined },
  { work: 2 * HOUR, by: 'current' },
  { redrive: 'command line' },
  { work: 2 * HOUR, by: 'current' },
];

const hasDelivery = ({ steps }: { steps: readonly Step[] }) => steps.some((step) => 'post' in step);

it('applies exactly one of the two, and finishes the row, after any history on both releases', async () => {
  const property = fc.asyncProperty(aHistory.filter(hasDelivery), async ({ steps, ...source }) => {
    const h = await twoReleases(source);

    await h.take([...steps, ...RECOVERY]);

    expect(Object.values(await h.commits())).toEqual([1]);
    expect([await h.rows(), h.queued(), h.parked()]).toMatchObject([[{ status: 'processed' }], [], []]);
  });
  await fc.assert(property, { seed: 1, numRuns: 150 });
});

it('applies the text after any history on the current release, if the text comes with the first delivery', async () => {
  const first = oneOf([TEXT], [PLACEHOLDER, TEXT]);
  const property = fc.asyncProperty(aHistory, first, async ({ steps, ...source }, post) => {
    const h = await twoReleases(source);

    await h.take([...steps.toSpliced(2, 0, { post, by: 'current' }), ...RECOVERY], 'current');

    expect(await h.commits()).toEqual({ text: 1 });
  });
  await fc.assert(property, { seed: 1, numRuns: 60 });
});

describe.each(['inline', 'queued'])('processed %s', (process) => {
  it.each([undefined, 'failed', 'postponed'] as const)(
    "a placeholder that took over the text's row on 0.20.0 finishes it after a redrive (first attempt: %s)",
    async (failure) => {
      const h = await twoReleases({ process });
      const takeOver: readonly Step[] = [
        { type: 'text', failure: 'failed' },
        { type: 'unsupported', failure: 'parked' },
        { post: [TEXT], by: 'older' },
        { work: 0, by: 'older' },
        { pause: 11_000 },
        { post: [PLACEHOLDER], by: 'older' },
        { work: HOUR, by: 'older' },
      ];
      await h.take(takeOver);
      expect([h.queued(), await h.rows(), h.parked()]).toMatchObject([
        [],
        [{ type: 'messages.text', status: 'parked' }],
        [{ types: ['messages.unsupported', 'messages'] }],
      ]);

      await h.take([{ type: 'unsupported', failure }, { redrive: 'command line' }, { work: 0, by: 'current' }]);
      h.failures.clear();
      await h.take([{ work: failure === undefined ? 0 : HOUR, by: 'current' }]);

      expect([await h.commits(), await h.rows()]).toMatchObject([{ unsupported: 1 }, [{ status: 'processed' }]]);
    },
  );

  it("a placeholder that took over a discarded text's row on 0.20.0 keeps its retries", async () => {
    const h = await twoReleases({ process, retryFor: HOUR });
    await h.take([
      { type: 'text', failure: 'parked' },
      { post: [TEXT], by: 'older' },
      { work: 0, by: 'older' },
    ]);
    await h.run('dlq discard --source whatsapp --reason spam --yes');
    await h.take([
      { type: 'unsupported', failure: 'failed' },
      { post: [PLACEHOLDER], by: 'older' },
      { work: 0, by: 'older' },
    ]);
    expect([await h.rows(), h.parked()]).toMatchObject([[{ type: 'messages.text', status: 'failed' }], []]);

    await h.take(RECOVERY);

    expect([await h.commits(), await h.rows()]).toMatchObject([{ unsupported: 1 }, [{ status: 'processed' }]]);
  });

  it('0.20.0 applies a placeholder that was waiting at the time of a rollback', async () => {
    const h = await twoReleases({ process });

    await h.take([
      { post: [PLACEHOLDER], by: 'current' },
      { work: 0, by: 'current' },
      { work: 60_000, by: 'older' },
    ]);

    expect(await h.commits()).toEqual({ unsupported: 1 });
  });
});

/** What a release reports, stores and requests for a history. */
async function observe(release: Release, source: object, steps: readonly Step[]) {
  const h = await twoReleases(source);
  const requests: unknown[] = [];
  h.stage.intercept(({ name }) => void requests.push(name));
  h.queues.before = (url, command) => void requests.push([url, command]);
  await h.take([...steps, ...RECOVERY], release);
  return { reported: h.reported, requests: [...requests], commits: await h.commits() };
}

it.each([
  ['separates the two', ({ id, type }: { id: string; type: string }) => `${id}|${type}`],
  ['keeps their ID', ({ id }: { id: string }) => id],
])('a source whose own `id` %s has the outcomes, times and requests of 0.20.0', async (_title, id) => {
  const property = fc.asyncProperty(aHistory.filter(hasDelivery), async ({ steps, ...source }) => {
    expect(await observe('current', { ...source, id }, steps)).toEqual(
      await observe('older', { ...source, id }, steps),
    );
  });
  await fc.assert(property, { seed: 1, numRuns: 20 });
});

it.each(['inline', 'queued'])(
  'an ordinary %s message and its duplicate make the requests of 0.20.0',
  async (process) => {
    const steps: readonly Step[] = Array(2).fill({ post: [TEXT], by: 'current' });

    const before = await observe('older', { process }, steps);

    expect(before.commits).toEqual({ text: 1 });
    expect(await observe('current', { process }, steps)).toEqual(before);
  },
);
