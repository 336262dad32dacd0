import { afterEach, describe, expect, it } from 'vitest';
import { createOperatorInbox } from '../../../../cli/aws/operator-inbox.ts';
import { days, type EpochMs, plus } from '../../../../lambda/core/time.ts';
import { defineSources, github, stripe } from '../../../../lambda/oncehook.ts';
import { TABLES } from '../../../support/config.ts';
import { APP_KEY, isAppJwt, revealsKey } from '../../../support/github-app.ts';
import { T0 } from '../../../support/manual-clock.ts';
import { credit } from '../../../support/protocol.ts';
import type { ProviderEvent } from '../../../support/provider-api.ts';
import { createReceiver } from '../../../support/receiver.ts';
import { expired } from '../dlq/a-dlq.ts';
import { type AProvider, ago, aProvider, HANDLED } from './a-provider.ts';

let scene: AProvider;
afterEach(() => scene.api.close());

const MINUTE = 60_000;
const OTHER_TYPE = 'customer.created';
const RESEND = ['--resend', '--yes'];

/** A provider and a real receiver, whose handler adds 1 to a balance. GitHub's webhook is an App's. */
async function aReconciledReceiver(name: 'stripe' | 'github' = 'stripe', createdAt?: EpochMs) {
  scene = await aProvider(name);
  const { api, clock, deployment, inspection } = scene;
  inspection.workEnvironment = async () => ({ ONCEHOOK_DEDUP_WINDOW_DAYS: '14' });
  const sources = defineSources({
    stripe: { provider: stripe(), on: { [HANDLED.stripe]: credit(1), [OTHER_TYPE]: async () => {} } },
    github: { provider: github(), on: { [HANDLED.github]: credit(1) } },
  });
  const receiver = await createReceiver(sources, { [name]: ['a signing secret of some length'] });
  const inbox = createOperatorInbox({ client: receiver.stage.client, table: TABLES.inbox, isLocal: false });
  const deliver = async ({ id, type }: ProviderEvent, at: EpochMs): Promise<void> => {
    receiver.clock.set(at);
    const headers = name === 'github' ? { 'x-github-delivery': id, 'x-github-event': type } : {};
    await receiver.sendSigned(name, { body: JSON.stringify({ id, type, livemode: false }), headers });
    await receiver.workAll();
  };
  api.onResend = (event) => deliver(event, clock.now());
  if (name === 'github') api.accepts = (authorization) => isAppJwt(authorization, clock.now());
  const reconcile = async (...args: readonly string[]) => {
    api.events.sort((a, b) => b.at - a.at);
    const result = await scene.reconcile(args, {
      loadSources: async () => sources,
      openDeployment: async () => ({ ...deployment, createdAt, inbox: async () => inbox }),
      ...(name === 'github' && { apiKey: () => APP_KEY }),
    });
    const said = [...result.printed, ...result.noted].join('\n');
    return { ...result, said, next: /npx oncehook reconcile \w+ (.*)$/m.exec(said)?.[1]?.split(' ') ?? [] };
  };
  return {
    reconcile,
    lose: (...hoursAgo: readonly number[]) => scene.remember(...hoursAgo.map((count) => ({ at: ago(count) }))),
    async receive(hoursAgo: number, delayMs = 1000, type: string = HANDLED[name]): Promise<void> {
      const event = { id: `evt_at_${hoursAgo}`, type, at: ago(hoursAgo) };
      api.events.push(event);
      await deliver(event, plus(event.at, delayMs));
    },
    /** Resends five minutes later, and returns the exit code of the next check. */
    async follow(args: readonly string[]): Promise<number> {
      clock.advance(5 * MINUTE);
      await reconcile(...args, ...RESEND);
      clock.advance(MINUTE);
      return (await reconcile(...args)).code;
    },
    balance: async () => (await receiver.stage.items('accounts'))[0]?.['balance'],
  };
}

/** Replaces Stripe's endpoints with these, which all have the source's URL. */
function setEndpoints(...endpoints: readonly object[]): void {
  const common = { url: scene.api.webhookUrl, created: 0, status: 'enabled', enabled_events: ['*'] };
  const data = endpoints.map((each, n) => ({ ...common, id: `we_${n}`, ...each }));
  scene.api.interfere = ({ path }) =>
    path === '/v1/webhook_endpoints' ? { status: 200, body: { has_more: false, data } } : undefined;
}

describe('after nine days of a wrong Stripe secret, reconcile', () => {
  it('resends only its period, and exits 2 until the printed command has recovered the rest', async () => {
    const { receive, lose, reconcile, follow, balance } = await aReconciledReceiver();
    await receive(217);
    lose(10, 40, 80, 110, 216);

    await reconcile('--last', '72h', ...RESEND);
    const { code, printed, said, next } = await reconcile('--last', '72h');

    expect([code, printed[0]]).toEqual([2, 'stripe, last 3 days: 2 sent, 2 applied, 0 missing (incomplete)']);
    expect(await balance()).toBe(3);
    expect(said).toContain('3 events before this period never arrived');
    expect(said).toContain('2026-11-21T23:00:00.000Z, and stopped at a processed event that arrived on time');
    expect(said).toContain('credited manually');
    expect(next).toEqual(['--last', '10d', '--api-url', scene.api.url, '--stack', 'Oncehook-test']);
    expect([await follow(next), await balance()]).toEqual([0, 6]);
    expect((await reconcile('--last', '72h')).code).toBe(0);
  });

  it('warns about manual credits before the confirmation, even if its period covers the outage', async () => {
    const { receive, lose, reconcile } = await aReconciledReceiver();
    await receive(217);
    lose(216);

    expect((await reconcile('--last', '10d', '--resend')).said).toContain('credited manually');
  });

  it('says how to continue after a resend that was rejected too', async () => {
    const { lose, reconcile } = await aReconciledReceiver();
    lose(10);
    scene.api.onResend = async () => {};

    expect((await reconcile(...RESEND)).said).not.toContain('doctor');
    expect((await reconcile(...RESEND)).said).toMatch(/npx oncehook doctor .* an hour after/);
  });

  it('finds the outage from an empty period with --resend, and reports it as a gap in JSON', async () => {
    const { receive, lose, reconcile } = await aReconciledReceiver();
    await receive(217);
    lose(216);

    const { code, printed, next } = await reconcile(...RESEND, '--include-unconfirmed', '--json');

    expect(code).toBe(2);
    expect(printed.map((line) => JSON.parse(line))).toMatchObject([{ sent: 0, gaps: [expect.any(String)] }]);
    expect(next.filter((word) => word.startsWith('--'))).toEqual(['--last', '--api-url', '--resend', '--stack']);
  });

  it('prints the period that turns unconfirmed events into missing ones', async () => {
    const { receive, lose, reconcile, follow, balance } = await aReconciledReceiver();
    await receive(240);
    lose(200);

    const { printed, next } = await reconcile('--last', '9d');

    expect(printed[0]).toContain('1 unconfirmed');
    expect([await follow(next), await balance()]).toEqual([0, 2]);
  });
});

it('ten minutes of a wrong GitHub App secret are recovered, up to the last second', async () => {
  const { receive, reconcile, follow, balance } = await aReconciledReceiver('github');
  await receive(0.25);
  scene.remember(...[0, 0.5, 3, 8, 10].map((count) => ({ at: plus(T0, -count * MINUTE) })));

  const { code, printed, said, next } = await reconcile('--endpoint', 'app/hook', '--last', '5m', ...RESEND);

  expect([code, printed[0]]).toEqual([2, 'github, last 5 min: 3 sent, 0 applied, 3 missing (incomplete)']);
  expect([await balance(), revealsKey([said])]).toEqual([4, false]);
  // The events that were resent within five minutes are now before the period, and must not end the search.
  scene.clock.advance(10 * MINUTE);
  expect((await reconcile('--endpoint', 'app/hook', '--last', '5m', ...RESEND)).code).toBe(2);
  expect([await follow(next), await balance()]).toEqual([0, 6]);
});

describe.each([
  ['stripe', []],
  ['github', ['--endpoint', 'app/hook']],
] as const)('an hourly check of %s', (name, args) => {
  it.each([
    ['idle', []],
    ['healthy', [0.5]],
  ])('exits 0 and reads no further back if the receiver is %s', async (_state, times) => {
    const { receive, lose, reconcile } = await aReconciledReceiver(name);
    for (const time of times) await receive(time);
    lose(30);
    // This event is in flight at Stripe, or in the queue after GitHub delivered it.
    scene.remember({ at: plus(T0, -1000), isAcknowledged: name === 'github' });

    const { code, said } = await reconcile(...args, '--last', '1h');

    expect([code, scene.api.requests.length]).toEqual([0, 2]);
    expect(said).toContain('Events since 2026-11-30T23:59:00.000Z were not checked');
    expect(said).not.toContain('warning');
  });

  it.each([[[]], [[2, 0.5]]])('exits 0 with --resend after events at the hours %j', async (times) => {
    const { receive, reconcile } = await aReconciledReceiver(name);
    for (const time of times) await receive(time);

    const { code, next } = await reconcile(...args, '--last', '1h', ...RESEND);

    expect([code, next]).toEqual([0, []]);
  });
});

describe('the search for the start of an outage', () => {
  it.each([
    [5 * MINUTE, 0],
    [5 * MINUTE + 1, 2],
  ])('after events that took %i ms exits %i', async (delayMs, code) => {
    const { receive, lose, reconcile } = await aReconciledReceiver();
    lose(40);
    await receive(30, delayMs);
    await receive(1, delayMs);

    expect([(await reconcile()).code, (await reconcile(...RESEND)).code]).toEqual([code, code]);
  });

  it('passes an event whose row was written for an earlier one with the same ID', async () => {
    const { receive, lose, reconcile } = await aReconciledReceiver();
    await receive(30, -20 * 60 * MINUTE);
    lose(40);

    expect((await reconcile(...RESEND)).code).toBe(2);
  });

  it('does not count unhandled, parked or delivered events as lost', async () => {
    const { reconcile } = await aReconciledReceiver();
    scene.remember({ at: ago(30) }, { at: ago(31), type: 'customer.updated' }, { at: ago(32), isAcknowledged: true });
    scene.queues.eventsDlq.put(expired('evt_1', 'stripe'));

    const { code, said } = await reconcile(...RESEND);

    expect(code).toBe(0);
    expect(said).toContain('no record of 1 earlier event');
  });

  it.each([
    ["the stack's creation", 'stripe', [], 51],
    ['the start of the dedup window', 'stripe', [], 335],
    ["the limit of GitHub's retention", 'github', ['--endpoint', 'app/hook'], 72],
  ] as const)('stops at %s, and prints a period that stays within it', async (limit, name, args, hoursAgo) => {
    const { lose, reconcile, follow, balance } = await aReconciledReceiver(name, hoursAgo === 51 ? ago(51) : undefined);
    lose(hoursAgo - 0.5, hoursAgo + 0.25);

    const { code, said, next } = await reconcile(...args, ...RESEND);

    expect([code, said]).toEqual([2, expect.stringContaining(`stopped at ${limit}`)]);
    expect([await follow([...next, '--include-unconfirmed']), await balance()]).toEqual([0, 1]);
    expect((await reconcile(...next)).said.includes('Earlier events may also be lost')).toBe(hoursAgo !== 51);
  });

  it.each([
    { unhandled: 998, late: [25], code: 0, stop: 'a processed event' },
    { unhandled: 999, late: [25], code: 2, stop: 'the limit of 1,000 events' },
    { unhandled: 1000, late: [], code: 0, stop: 'the limit of 1,000 events' },
  ])(
    'exits $code after $unhandled unhandled events and late ones at $late',
    async ({ unhandled, late, code, stop }) => {
      const { receive, reconcile, follow } = await aReconciledReceiver();
      await receive(40);
      for (const time of late) await receive(time, 60 * MINUTE);
      scene.remember(...Array.from({ length: unhandled }, () => ({ at: ago(30), type: 'customer.updated' })));

      const result = await reconcile(...RESEND);

      expect([result.code, result.said]).toEqual([code, expect.stringContaining(`stopped at ${stop}`)]);
      if (code === 2) expect(await follow(result.next)).toBe(0);
    },
  );

  it.each([HANDLED.stripe, '*'])('passes events from a working endpoint if the one for %s failed', async (type) => {
    const { receive, lose, reconcile, follow, balance } = await aReconciledReceiver();
    setEndpoints({ enabled_events: [type] }, { enabled_events: [OTHER_TYPE] });
    await receive(217);
    await receive(30, 1000, OTHER_TYPE);
    lose(10, 216);

    await reconcile(...RESEND);
    const { code, next } = await reconcile();

    expect(code).toBe(2);
    expect([await follow(next), await balance()]).toEqual([0, 3]);
  });

  it('stops at an event of an earlier API version, which an id function may not read, and still resends', async () => {
    scene = await aProvider('stripe');
    setEndpoints({ api_version: '2025-04-30.basil' });
    scene.remember({}, { at: ago(30), body: { api_version: '2020-08-27' } });
    const on = { [HANDLED.stripe]: credit(1) };
    const sources = defineSources({ stripe: { provider: stripe(), on, id: ({ id }) => id } });

    const { noted } = await scene.reconcile([...RESEND, '--include-unconfirmed'], { loadSources: async () => sources });

    expect(noted.at(-1)).toContain('resent 1 of 1');
    expect(noted.join()).toContain('stopped at an event of another API version');
  });

  it('suspects no earlier loss if the period includes an event from before the outage', async () => {
    const { receive, lose, reconcile } = await aReconciledReceiver();
    await receive(20);
    lose(10);

    for (const args of [RESEND, []]) expect((await reconcile(...args)).said).not.toContain('may also be lost');
  });

  it.each([
    ['paypal', 100, 2],
    ['paypal', 200, 0],
    ['stripe', 200, 2],
  ] as const)('after an earlier 7-day window and a %s event %i hours ago exits %i', async (name, age, code) => {
    scene = await aProvider(name);
    scene.remember({ at: ago(age) });
    const inbox = await scene.deployment.inbox();
    const readWindows = async () => [{ window: days(7), from: ago(1000), until: ago(1) }];
    scene.deployment.inbox = async () => ({ ...inbox, readWindows });

    expect((await scene.reconcile(RESEND)).code).toBe(code);
  });

  it('prints a period without forgotten events if losses reach the start of the window', async () => {
    const { lose, reconcile, follow } = await aReconciledReceiver();
    lose(...Array.from({ length: 30 }, (_each, n) => 334.75 + n / 60));

    const { next } = await reconcile(...RESEND);

    expect(await follow([...next, '--include-unconfirmed'])).toBe(0);
  });

  it('explains the events from before the stack that its period includes at first', async () => {
    const { lose, reconcile, follow, balance } = await aReconciledReceiver('stripe', ago(51));
    lose(50.99, 51.01);

    const { said, next } = await reconcile(...RESEND);

    expect(said).toContain('For up to 15 minutes');
    expect(await follow(next)).toBe(2);
    scene.clock.advance(9 * MINUTE);
    expect([(await reconcile(...next)).code, await balance()]).toEqual([0, 1]);
  });

  it('prints no report and resends nothing if it is interrupted', async () => {
    scene = await aProvider('stripe');
    scene.remember({}, { at: ago(30) });
    const interruption = new AbortController();
    scene.api.interfere = (_request, nth) => void (nth === 3 && interruption.abort());

    const { code, printed } = await scene.reconcile(RESEND, { untilInterrupted: (work) => work(interruption.signal) });

    expect([code, printed, scene.api.requests.at(-1)]).toEqual([1, [], 'GET /v1/events']);
  });
});
