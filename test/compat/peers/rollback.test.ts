/** Runs each earlier release's worker, consumer and CLI on what the current code stores. */
import { describe, expect, it } from 'vitest';
import * as api from '../../../lambda/oncehook.ts';
import { CONFIG, TABLES } from '../../support/config.ts';
import { aConsumer, addAmount } from '../../support/flows/a-consumer.ts';
import { SHOP } from '../../support/flows/a-receiver.ts';
import { aStepOfABadRelease } from '../../support/history/a-bad-release.ts';
import { createTestSystem } from '../../support/history/test-system.ts';
import { EVENTS, type Receiver } from '../../support/receiver.ts';
import { invocationOf, loadRuntime, partsOf } from '../../support/releases/previous-runtime.ts';
import { releasesWith } from '../../support/releases/releases.ts';
import { createApplication, workUntil } from '../backlog/scenario.ts';

/** The current worker has failed six times on the event `e1`, whose message now hops. */
async function aHoppingEvent() {
  const { sources, failing } = createApplication(api, () => 0);
  const h = await createTestSystem({ sources });
  failing.add('e1');
  await h.deliver('e1', 'paid', {}, 'flaky');
  await workUntil(h, EVENTS, h.clock.now() + 500_000);
  return h;
}

describe.each(releasesWith('peers/runtime.mjs.gz'))('after a rollback to %s', (release) => {
  const previous = loadRuntime(release);

  /** Runs the previous worker until `endMs`, and returns its attempts. */
  async function workAsPrevious(h: Receiver, endMs: number) {
    const { sources, runs } = createApplication(previous, h.clock.now);
    const work = previous.createWorkFunction(CONFIG, { ...partsOf(h), sources, sqs: h.queues.client });
    async function workAll(): Promise<void> {
      const message = h.queues.receive(EVENTS, 720_000);
      if (message === undefined) return;
      expect(await work({ Records: [message] }, invocationOf(h))).toEqual({ batchItemFailures: [] });
      h.queues.delete(EVENTS, message.messageId);
    }
    await workUntil({ ...h, workAll }, EVENTS, endMs);
    return runs;
  }

  it('the previous worker applies an event in mid-hop when it is due', async () => {
    const h = await aHoppingEvent();
    const { notBeforeMs } = JSON.parse(h.queues.messages(EVENTS)[0]?.body ?? '');

    const runs = await workAsPrevious(h, notBeforeMs);

    expect([runs, h.queues.messages(EVENTS)]).toEqual([[{ id: 'e1', atMs: notBeforeMs }], []]);
  });

  it('the previous worker applies an event at its slot', async () => {
    const h = await createTestSystem({ sources: createApplication(api, () => 0).sources });
    for (const id of ['e1', 'e2']) await h.deliver(id, 'paid', { customer: 'cus_1' }, 'paced');
    await h.workAll();
    const { slot } = JSON.parse(h.queues.messages(EVENTS)[0]?.body ?? '');

    const runs = await workAsPrevious(h, slot.atMs);

    expect([runs, h.queues.messages(EVENTS)]).toEqual([[{ id: 'e2', atMs: slot.atMs }], []]);
  });

  it('the previous CLI lists a failed event', async () => {
    const h = await aHoppingEvent();
    const inbox = async () => previous.createOperatorInbox({ client: h.stage.client, table: TABLES.inbox });
    const { context, printed, noted } = h.operate();
    const openDeployment = async () => ({ ...h.deployment, inbox });

    const code = await previous.run(['inbox', 'list', '--json', '--stack', 'Test'], { ...context, openDeployment });

    expect([code, ...printed.map((line) => JSON.parse(line))], noted.join()).toMatchObject([
      0,
      { eventId: 'e1', status: 'failed' },
    ]);
  });

  it('the previous worker reuses a step that names its release', async () => {
    const h = await aStepOfABadRelease();
    const results: unknown[] = [];
    const paid: api.Handler = async (_event, work) => void results.push(await work.step('grant', async () => 100));
    const sources = previous.defineSources({ ledger: { provider: previous.hmac(SHOP), on: { paid } } });
    const work = previous.createWorkFunction(CONFIG, { ...partsOf(h), sources, sqs: h.queues.client });
    expect(await h.stage.items('inbox')).toMatchObject([{ steps: { grant: { release: 'bad' } } }]);
    h.clock.advance(3_600_000);

    await work({ Records: [h.queues.receive(EVENTS, 720_000)] }, invocationOf(h));

    expect([results, await h.stage.items('inbox')]).toMatchObject([[1000], [{ status: 'processed' }]]);
  });

  it("the previous CLI selects by release a row that names its steps' releases", async () => {
    const h = await aStepOfABadRelease();
    await h.retry();
    const inbox = async () => previous.createOperatorInbox({ client: h.stage.client, table: TABLES.inbox });
    const { context, printed } = h.operate();
    const openDeployment = async () => ({ ...h.deployment, inbox });

    await previous.run('events list --release fixed --json --stack Test'.split(' '), { ...context, openDeployment });

    expect(await h.stage.items('inbox')).toMatchObject([{ applied: { stepReleases: ['bad'] } }]);
    expect(printed.map((line) => JSON.parse(line))).toMatchObject([{ eventId: 'e1', release: 'fixed' }]);
  });

  it('the previous consumer does not apply a consumed message again', async () => {
    const current = await aConsumer(addAmount);
    const parts = { ...partsOf(current), consumer: previous.onceConsumer(addAmount), sqs: current.queue.client };
    current.put();
    await current.round();
    current.put();
    current.put({ id: 'stripe#evt_2#1' });

    await previous.createConsumeFunction(CONFIG, parts)(current.queue.receive(), invocationOf(current));

    expect(await current.balance()).toBe(10);
  });
});
