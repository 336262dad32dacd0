import { describe, expect, it } from 'vitest';
import { epochMs, hours, seconds } from '../../../../lambda/core/time.ts';
import { defineSources, type Handler, hmac, Permanent, RetryLater } from '../../../../lambda/oncehook.ts';
import { anOperatorOfADeployment } from '../../../support/cli/a-deployment.ts';
import { SHOP } from '../../../support/flows/a-receiver.ts';
import { aTenantLedger, failing } from '../../../support/history/a-tenant-ledger.ts';
import { createTestSystem } from '../../../support/history/test-system.ts';

const MINUTE = seconds(60);

describe("doctor's check for wrong signatures", () => {
  type Counts = Readonly<Record<number, number>>;
  interface Case {
    /** Counts of deliveries, keyed by how many minutes ago they arrived. */
    readonly wrong: Counts;
    readonly verified?: Counts;
    readonly changed?: 'stack' | 'worker' | 'secret';
  }

  async function examine({ wrong, verified = {}, changed }: Case) {
    const scene = await anOperatorOfADeployment();
    const ago = (minutes: number) => epochMs(scene.clock.now() - minutes * MINUTE);
    const points = (counts: Counts) => Object.entries(counts).map(([n, value]) => ({ atMs: ago(Number(n)), value }));
    scene.series.set('stripe WrongSignature', points(wrong)).set('stripe Received', points(verified));
    scene.series.set('github Received', points({ 1: 100 }));
    const changedAt = ago(4.5);
    if (changed === 'stack') scene.deployment.updatedAt = changedAt;
    if (changed === 'worker') scene.inspection.workerModifiedAt = async () => changedAt;
    const stored = await scene.secrets.read();
    if (changed === 'secret') scene.secrets.read = async () => ({ ...stored, createdAt: changedAt });
    const operator = scene.operate();
    const code = await operator.run('doctor', '--no-probes');
    return { code, lines: operator.printed.filter((line) => line.includes('signatures')) };
  }

  it.each<[string, string, Case]>([
    ['ok', 'none', { wrong: {} }],
    ['warn', 'two and no verified event', { wrong: { 1: 2 } }],
    ['fail', 'three and no verified event', { wrong: { 1: 2, 15: 1 } }],
    ['warn', 'three, one of them 16 minutes ago', { wrong: { 1: 2, 16: 1 } }],
    ['fail', 'three, and an event that verified 16 minutes ago', { wrong: { 1: 3 }, verified: { 16: 9 } }],
    ['warn', 'three among verified events', { wrong: { 5: 3 }, verified: { 1: 9 } }],
    ['ok', 'two before a verified event', { wrong: { 5: 2 }, verified: { 1: 1 } }],
    ['warn', 'one, hours after the last verified event', { wrong: { 120: 1 }, verified: { 300: 9 } }],
    ['warn', '40 before a stack update', { wrong: { 5: 40 }, changed: 'stack' }],
    ['warn', '40 before a new worker', { wrong: { 5: 40 }, changed: 'worker' }],
    ['warn', '40 before a new secret', { wrong: { 5: 40 }, changed: 'secret' }],
    ['fail', 'three after a new secret', { wrong: { 4: 3 }, changed: 'secret' }],
    ['ok', '40 before a new secret that verifies', { wrong: { 5: 40 }, verified: { 2: 1 }, changed: 'secret' }],
  ])('reports %s for this number of wrong signatures: %s', async (verdict, _what, given) => {
    const { code, lines } = await examine(given);

    expect(lines.map((line) => line.split(' ')[0])).toEqual([verdict]);
    expect(code).toBe(verdict === 'fail' ? 1 : 0);
  });

  it('points to the log as well as to the secret, because a wrong mode also counts', async () => {
    const { lines } = await examine({ wrong: { 1: 3 } });

    expect(lines).toEqual([expect.stringMatching(/log has the reason.* secret show stripe/)]);
  });
});

describe.each([
  ['with', false],
  ['without', true],
])('doctor and stats for failing events, %s history,', (_history, isOff) => {
  async function delivered(type: string, count: number) {
    const later = () => Promise.reject(new RetryLater(3600, 'not yet'));
    const h = await createTestSystem({
      isOff,
      sources: defineSources({ slow: { provider: hmac(SHOP), on: { later } } }),
    });
    for (let n = 0; n < count; n += 1) await h.deliver(`e${n}`, type, {}, type === 'later' ? 'slow' : 'shop');
    const findings = async () =>
      (await h.json('doctor --no-probes')).filter(({ check }) => /^events of|^waiting/.test(check));
    return { ...h, findings };
  }

  it('fail for three events, and give their count, age and latest error', async () => {
    const h = await delivered('failing', 3);
    h.clock.advance(12 * MINUTE);

    expect(await h.findings()).toEqual([
      {
        check: 'events of shop',
        verdict: 'fail',
        detail: expect.stringMatching(/3 events waiting, the oldest for 12 minutes.*Error: the ledger is closed$/),
      },
    ]);
  });

  it('attribute the absence of processed events to the metrics, which can lag', async () => {
    const h = await delivered('failing', 3);

    expect((await h.run('doctor --no-probes')).printed.join('\n')).toContain('and the metrics show none as processed.');
    expect(await h.findings()).toMatchObject([
      { detail: expect.stringContaining('and the metrics show none as processed.') },
    ]);
  });

  it('only warn for two events, however often they failed', async () => {
    const h = await delivered('failing', 2);
    h.clock.advance(5 * MINUTE);
    await h.workAll();

    expect(await h.findings()).toMatchObject([{ verdict: 'warn', detail: expect.stringMatching(/^2 events waiting/) }]);
  });

  it('only warn if another event was processed', async () => {
    const h = await delivered('failing', 3);
    const metrics = await h.deployment.metrics();
    h.deployment.metrics = async () => ({
      ...metrics,
      read: async (queries) => queries.map(({ name }) => (name === 'Processed' ? [1] : [])),
    });

    expect(await h.findings()).toMatchObject([{ verdict: 'warn' }]);
  });

  it('only warn if the failures predate the latest deployment, and fail once the events have failed again', async () => {
    const h = await delivered('failing', 3);
    h.clock.advance(5 * MINUTE);
    h.deployment.updatedAt = h.clock.now();

    expect(await h.findings()).toMatchObject([{ verdict: 'warn' }]);
    await h.workAll();
    expect(await h.findings()).toMatchObject([{ verdict: 'fail' }]);
  });

  it('report nothing once the events are applied', async () => {
    const h = await delivered('failing', 3);
    h.deploy('failing');
    h.clock.advance(hours(1));
    await h.workAll();

    expect(await h.findings()).toEqual([{ check: 'waiting events', verdict: 'ok', detail: 'none' }]);
  });

  it('fail for 15 minutes after three events were parked at once', async () => {
    const h = await delivered('broken', 3);

    expect(await h.findings()).toMatchObject([{ verdict: 'fail', detail: expect.stringContaining('dlq list') }]);
    h.clock.advance(15 * MINUTE);
    expect(await h.findings()).toMatchObject([{ verdict: 'ok' }]);
  });

  it('report no problem for events whose handler asked to wait with RetryLater', async () => {
    const h = await delivered('later', 3);

    expect(await h.findings()).toMatchObject([{ verdict: 'ok', detail: expect.stringMatching(/^3 events waiting/) }]);
    h.clock.advance(30 * MINUTE);
    expect(await h.findings()).toMatchObject([{ verdict: 'ok' }]);
  });

  it('show the count, age and latest error in the stats output', async () => {
    const h = await delivered('failing', 2);

    expect((await h.run('stats')).printed.join('\n')).toMatch(
      /\nshop: 2 events waiting, the oldest for 1 second\n {2}Latest error \(.*\): Error: the ledger is closed/,
    );
    expect(await h.json('stats --source shop')).toMatchObject([
      { waiting: { sources: [{ count: 2, isCapped: false, latestError: { eventId: 'e1' } }] } },
    ]);
    expect(await h.json('stats --source queued')).toMatchObject([{ waiting: { sources: [] } }]);
  });
});

describe('doctor, for the events of tenants,', () => {
  async function findingsFor(paid: Handler, tenants: readonly string[], processed: readonly number[]) {
    const h = await aTenantLedger();
    h.release('down', { on: { paid } });
    for (const [n, tenant] of tenants.entries()) await h.payFor(tenant, `e${n}`);
    const metrics = await h.deployment.metrics();
    h.deployment.metrics = async () => ({
      ...metrics,
      read: async (queries, source) =>
        queries.map(({ name }) => (`${source} ${name}` === 'ledger Processed' ? processed : [])),
    });
    const findings = await h.json('doctor --no-probes');
    return findings.flatMap(({ check, verdict }) => (/^events of/.test(check) ? `${verdict} ${check}` : []));
  }
  const broken = () => Promise.reject(new Permanent('no such plan'));

  it.each([
    ['fails if all fail', failing, ['a', 'b', 'c'], [], ['fail events of ledger']],
    ['warns if some fail', failing, ['a', 'a', 'a'], [1], ['warn events of ledger']],
    ['fails if all are parked', broken, ['a', 'b', 'c'], [], ['fail events of ledger']],
    ['passes if only those of one tenant are parked', broken, ['a', 'a', 'a'], [1], []],
  ])('%s', async (_name, paid, tenants, processed, expected) => {
    expect(await findingsFor(paid, tenants, processed)).toEqual(expected);
  });
});

it('doctor counts queued events before their first attempt, but not duplicates, and warns after 15 minutes', async () => {
  const h = await createTestSystem();
  await h.deliver('done', 'paid', {}, 'queued');
  await h.workAll();
  for (const id of ['done', 'e1', 'e1', 'e2']) await h.deliver(id, 'paid', {}, 'queued');
  const finding = async () => (await h.json('doctor --no-probes')).find(({ check }) => check === 'events of queued');
  const waiting = (age: string) =>
    `2 events waiting, the oldest for ${age} (according to the tables; the events queue was not checked)`;

  expect(await finding()).toMatchObject({ verdict: 'ok', detail: waiting('2 seconds') });
  h.clock.advance(15 * MINUTE);
  expect(await finding()).toMatchObject({ verdict: 'warn', detail: waiting('15 minutes') });
});

describe.each([
  ['with', false],
  ['without', true],
])('doctor for events that wait for a rate limit, %s history,', (_history, isOff) => {
  async function findingsAfter(secondsPerEvent: number) {
    const paced = { provider: hmac(SHOP), rateLimit: { perSecond: 1 / secondsPerEvent }, on: { paid: async () => {} } };
    const h = await createTestSystem({ isOff, sources: defineSources({ paced }) });
    for (let n = 0; n < 10; n += 1) await h.deliver(`e${n}`, 'paid', {}, 'paced');
    await h.workAll();
    h.clock.advance(20 * MINUTE);
    return (await h.json('doctor --no-probes')).filter(({ check }) => /^(events|rate limit) of/.test(check));
  }

  it('counts them, and does not take them for overdue', async () => {
    const findings = await findingsAfter(3600);

    expect(findings.filter(({ verdict }) => verdict !== 'ok')).toEqual([]);
    expect(findings).toContainEqual({
      check: 'rate limit of paced',
      verdict: 'ok',
      detail: 'about 9 events waiting for a slot, the last for another 8 hours',
    });
  });

  it('warns if the last of them would be parked before its slot', async () => {
    expect(await findingsAfter(86_400)).toContainEqual(
      expect.objectContaining({
        verdict: 'warn',
        detail: expect.stringMatching(/another 8 days.*parked after 7 days/),
      }),
    );
  });
});

it('doctor warns about events that were processed with warnings', async () => {
  const scene = await anOperatorOfADeployment();
  scene.points.set('EventWarnings', [1, 2]);
  const operator = scene.operate();

  expect(await operator.run('doctor', '--no-probes')).toBe(0);
  expect(operator.printed).toContainEqual(expect.stringMatching(/^warn {2}event warnings: .*stripe: 3.*events show/));
});

it('stats says "at least" when the index has more entries than were read', async () => {
  const h = await createTestSystem({ isOff: true });
  for (let n = 0; n < 20; n += 1) await h.deliver(`e${n}`, 'failing');
  const inbox = await h.deployment.inbox();
  h.deployment.inbox = async () => ({ ...inbox, firstAttentionKeys: (status) => inbox.firstAttentionKeys(status, 1) });

  expect((await h.run('stats')).printed.join('\n')).toMatch(
    /shop: at least \d events waiting, the oldest for at least .*\n {2}Latest error in a sample/,
  );
});
