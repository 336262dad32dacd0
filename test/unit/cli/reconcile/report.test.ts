import type { BatchGetItemCommand } from '@aws-sdk/client-dynamodb';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { createOperatorInbox } from '../../../../cli/aws/operator-inbox.ts';
import { days, hours, plus } from '../../../../lambda/core/time.ts';
import { defineSources, stripe } from '../../../../lambda/oncehook.ts';
import { anEvent } from '../../../support/events.ts';
import { T0 } from '../../../support/manual-clock.ts';
import { credit } from '../../../support/protocol.ts';
import { expired } from '../dlq/a-dlq.ts';
import { failing, parking } from '../inbox/an-inbox.ts';
import { type AProvider, ago, aProvider } from './a-provider.ts';

let scene: AProvider;
beforeEach(async () => {
  scene = await aProvider('stripe');
});
afterEach(() => scene.api.close());

describe('reconcile', () => {
  it('prints a summary line and the period, and exits 0 when every event was applied', async () => {
    scene.remember({}, {}, {});
    await scene.apply('evt_1', 'evt_2', 'evt_3');

    const { code, printed } = await scene.reconcile();

    expect(code).toBe(0);
    expect(printed).toEqual([
      'stripe, last 24 h: 3 sent, 3 applied, 0 missing',
      '2026-11-29T23:59:00.000Z to 2026-11-30T23:59:00.000Z, listed by Stripe for we_1',
    ]);
  });

  it('prints a line break in an error as a space, and keeps it with --json', async () => {
    scene.remember({});
    const event = anEvent({ source: 'stripe', eventId: 'evt_1' });
    await scene.protocol.process(event, () => Promise.reject(new Error('550 no\r\n  mailbox')));

    expect((await scene.reconcile()).printed[2]).toContain('Error: 550 no mailbox');
    expect((await scene.reconcile(['--json'])).printed[0]).toContain('550 no\\r\\n  mailbox');
  });

  it('explains why the receiver rejected an event', async () => {
    scene.remember({ body: { livemode: true } });

    const { code, printed } = await scene.reconcile();

    expect([code, printed[0]]).toEqual([2, 'stripe, last 24 h: 1 sent, 0 applied, 1 refused, 0 missing']);
    expect(printed[2]).toContain('livemode is true, but this source accepts only test events');
  });

  it('prints one JSON object per line with --json', async () => {
    scene.remember({}, { isAcknowledged: false }, { type: 'customer.updated' });
    await scene.apply('evt_1');

    const { code, printed } = await scene.reconcile(['--json']);

    const lines = printed.map((line) => JSON.parse(line));
    expect(code).toBe(2);
    expect(lines).toMatchObject([
      { kind: 'missing', eventId: 'evt_2', type: 'invoice.paid', sentAt: '2026-11-30T23:56:00.000Z' },
      { kind: 'ignored', type: 'customer.updated', count: 1 },
      { kind: 'sum', source: 'stripe', sent: 3, applied: 1, ignored: 1, missing: 1, parked: 0 },
    ]);
  });

  it("counts events from the period's start, inclusive, to its end, exclusive", async () => {
    const to = plus(T0, -60_000);
    const [first, before, after] = [plus(to, -hours(1)), plus(to, -hours(1) - 1000), to];
    scene.remember({ id: 'evt_after', at: after }, { id: 'evt_first', at: first }, { id: 'evt_before', at: before });

    const { printed } = await scene.reconcile(['--last', '1h']);

    expect(printed[0]).toBe('stripe, last 1 h: 1 sent, 0 applied, 1 missing (incomplete)');
    expect(printed[2]).toContain('evt_first');
  });

  it("reports the list's blind spots, a disabled endpoint and missing subscriptions", async () => {
    const endpoint = {
      id: 'we_1',
      url: 'https://api.example.test/webhooks/stripe',
      created: 0,
      status: 'disabled',
      enabled_events: ['charge.refunded'],
    };
    scene.api.interfere = ({ path }) =>
      path === '/v1/webhook_endpoints' ? { status: 200, body: { data: [endpoint] } } : undefined;
    scene.remember({}, { type: 'charge.refunded' });

    const { printed, noted } = await scene.reconcile();

    const notes = [...printed, ...noted].join('\n');
    expect(printed[0]).toBe('stripe, last 24 h: 1 sent, 0 applied, 1 ignored, 0 missing (incomplete)');
    expect(notes).toContain('note: Stripe does not list thin events');
    expect(notes).toContain('The endpoint is disabled');
    expect(notes).toContain('not subscribed to these handled types: invoice.paid');
  });
});

describe('reconcile, when interrupted while reading the DLQ,', () => {
  it('prints no report, because unread dead letters would count as missing', async () => {
    const { deployment, queues } = scene;
    scene.remember({});
    queues.eventsDlq.put(expired('evt_1', 'stripe'));
    const interruption = new AbortController();

    const { code, printed, noted } = await scene.reconcile([], {
      untilInterrupted: (work) => work(interruption.signal),
      openDeployment: async () => ({
        ...deployment,
        async queue(name) {
          if (name === 'eventsDlq') interruption.abort();
          return deployment.queue(name);
        },
      }),
    });

    expect([code, printed]).toEqual([1, []]);
    expect(noted.at(-1)).toContain('Interrupted before the check was complete');
  });
});

it('reconcile fails instead of reporting a parked event as missing before the keeper has stored it', async () => {
  scene.remember({});
  scene.queues.eventsDlq.put(expired('evt_1', 'stripe'));
  scene.queues.eventsDlq.hideNext();

  const { code, printed, noted } = await scene.reconcile();

  expect([code, printed, noted.at(-1)]).toEqual([1, [], expect.stringContaining('Not read: about 1 dead letter')]);
});

describe('reconcile with one event in each state', () => {
  it('reports each state separately, with its reason', async () => {
    const github = await aProvider('github');
    const { protocol, inspection, queues } = github;
    const process = (eventId: string, rule: Parameters<typeof protocol.process>[1]) =>
      protocol.process(anEvent({ source: 'github', eventId, types: ['push'] }), rule);
    const inOrder = { handle: credit(), order: { resource: () => 'main', sequence: () => 7 } };
    const { promise: handled, resolve: endHandler } = Promise.withResolvers<void>();
    inspection.workEnvironment = async () => ({ ONCEHOOK_DEDUP_WINDOW_DAYS: '2' });
    github.remember(
      { id: 'applied' },
      { id: 'newer' },
      { id: 'superseded' },
      { id: 'running' },
      { id: 'queued', isAcknowledged: true },
      { id: 'failed' },
      { id: 'parked' },
      { id: 'expired' },
      { id: 'cleared' },
      { id: 'ignored', type: 'issues.opened' },
      { id: 'missing', isAcknowledged: false },
      { id: 'forgotten', at: plus(T0, -days(2)) },
    );
    await github.apply('applied', 'cleared');
    await github.operate().run('inbox', 'clear', 'github', 'cleared', '--reason', 'wrong amount', '--yes');
    await process('newer', inOrder);
    await process('superseded', inOrder);
    await process('failed', failing);
    await process('parked', parking);
    const running = process('running', () => handled);
    queues.events.put('a message that only a worker may receive');
    queues.eventsDlq.put(expired('expired', 'github'));

    const { code, printed } = await github.reconcile(['--last', '3d']);
    endHandler();
    await running;
    await github.api.close();

    expect([code, printed[0]]).toEqual([
      2,
      'github, last 71 h 59 min: 12 sent, 2 applied, 1 superseded, 1 running, 1 queued, 1 failed, 1 parked, 1 expired, ' +
        '1 cleared, 1 ignored, 1 forgotten, 1 missing',
    ]);
    expect(printed.slice(2).map((line) => line.replace(/ {3}2026-\S+ /, ''))).toEqual([
      'superseded superseded (push): a newer event was applied',
      'running    running (push): until 2026-12-01T00:00:11.000Z at the latest',
      'queued     queued (push): it may be among the 1 in the events queue',
      'failed     failed (push): Error: the ledger is closed; it will be retried',
      'parked     parked (push): Permanent: no such account',
      'expired    expired (push): older than the dedup window when received',
      'cleared    cleared (push): by robin; the next delivery will be applied',
      'missing    missing (push): not received; its last delivery got status 502',
      'forgotten  forgotten (push): older than the dedup window, so its record may have expired',
      'ignored      1 of type issues.opened: no handler',
    ]);
    expect(queues.events.visible()).toHaveLength(1);
  });
});

describe("an unhandled event of a source with unhandled: 'park'", () => {
  it('counts as queued while the queue has messages, whereas a handled event without a row is missing', async () => {
    const handle = async (): Promise<void> => {};
    const sources = defineSources({
      stripe: { provider: stripe(), unhandled: 'park', on: { 'invoice.paid': handle } },
    });
    scene.remember({ id: 'evt_kept', isAcknowledged: true, type: 'charge.refunded' }, { id: 'evt_lost' });
    scene.queues.events.put('a message that only a worker may receive');

    const { printed } = await scene.reconcile([], { loadSources: async () => sources });

    expect(printed[0]).toBe('stripe, last 24 h: 2 sent, 0 applied, 1 queued, 1 missing');
    expect(printed[2]).toMatch(/^queued .* evt_kept /);
  });
});

it('an event of a removed key is not reported as ignored', async () => {
  await scene.stage.put('inbox', { id: 'rate:#keys', ruleKeys: new Set(['stripe#charge.refunded']) });
  scene.remember({ id: 'evt_kept', isAcknowledged: true, type: 'charge.refunded' }, { type: 'customer.updated' });
  scene.queues.events.put('a message that only a worker may receive');

  const { printed } = await scene.reconcile([]);

  expect(printed[0]).toMatch(/2 sent, 0 applied, 1 queued, 1 ignored/);
});

describe('ten thousand events', () => {
  it('are reconciled one page at a time, with one inbox read per 100 events', async () => {
    const { api, deployment, stage } = scene;
    await scene.apply('evt_0');
    const [row] = await stage.rawItems('inbox');
    api.events.push(
      ...Array.from({ length: 10_000 }, (_, n) => ({
        id: `evt_${n}`,
        type: 'invoice.paid',
        at: plus(ago(1), -n * 1000),
      })),
    );
    const asked: string[] = [];
    api.interfere = ({ path }) => {
      asked.push(path);
      return undefined;
    };
    // An inbox in which every event is applied.
    const send = async ({ input }: BatchGetItemCommand) => {
      const keys = input.RequestItems?.['inbox']?.Keys;
      if (keys === undefined) return {};
      asked.push(`${keys.length} rows`);
      return { Responses: { inbox: keys.map(({ id }) => ({ ...row, id })) } };
    };
    const inbox = createOperatorInbox({ client: { send: send as never }, table: 'inbox', isLocal: false });

    const { code, printed } = await scene.reconcile([], {
      openDeployment: async () => ({ ...deployment, inbox: async () => inbox }),
    });

    expect([code, printed[0]]).toEqual([0, 'stripe, last 24 h: 10,000 sent, 10,000 applied, 0 missing']);
    // Each page is checked before the next is requested, so memory use does not grow with the list.
    // These events arrived late, so one more request looks for the start of an outage.
    expect(asked.slice(1)).toEqual([...Array(100).fill(['/v1/events', '100 rows']).flat(), '/v1/events']);
  });
});
