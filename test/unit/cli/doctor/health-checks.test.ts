import { expect, it } from 'vitest';
import { checkMonitoring } from '../../../../cli/doctor/deep/monitoring-checks.ts';
import { days } from '../../../../lambda/core/time.ts';
import { aHistory, noise } from '../../history/a-history.ts';
import { anOperatorOfADeployment, ENABLED } from '../a-deployment.ts';

const findingOf = async (h: Awaited<ReturnType<typeof aHistory>>, name: string) =>
  (await h.json('doctor --no-probes')).find(({ check }) => check === name);

it('doctor fails for one recent database error, and warns once it is old', async () => {
  const h = await aHistory();
  for (const id of ['e1', 'e2']) await h.deliver(id, 'failing');
  expect(await findingOf(h, 'database')).toBeUndefined();
  const [row] = await h.stage.items('inbox');
  const lastError = { ...Object(row?.['lastError']), name: 'DatabaseUnavailable', message: 'The server requires TLS' };
  await h.stage.put('inbox', { ...row, lastError });

  expect(await findingOf(h, 'database')).toMatchObject({
    verdict: 'fail',
    detail: expect.stringMatching(/^at least 1 event waiting.*requires TLS/),
  });
  h.clock.advance(16 * 60_000);
  expect(await findingOf(h, 'database')).toMatchObject({ verdict: 'warn' });
});

it('doctor warns when the history cleanup has not run', async () => {
  const h = await aHistory();
  await h.deliver('e1', 'paid', { text: noise(30_000) });
  h.clock.advance(days(33));

  expect(await findingOf(h, 'history cleanup')).toMatchObject({
    verdict: 'warn',
    detail: expect.stringMatching(/^2 days behind/),
  });
});

it.each([
  [50, 'warn', 'consumeConcurrency'],
  [4, 'warn', 'can use 10'],
  [3, 'ok', 'at most 10 deliveries a second'],
])(
  'doctor adds a consumer concurrency of %i to that of the other queues, compares the sum with a quota of 10, and reports %s',
  async (consumers, verdict, text) => {
    const h = await aHistory();
    const limited = (MaximumConcurrency: number) => [{ ...ENABLED, ScalingConfig: { MaximumConcurrency } }];
    h.inspection.unreservedConcurrency = async () => 10;
    h.inspection.mappings = async () => ({
      'events queue': limited(2),
      'history queue': limited(2),
      'outbox queue': limited(consumers),
    });

    expect(await findingOf(h, 'Lambda concurrency')).toMatchObject({ verdict, detail: expect.stringContaining(text) });
  },
);

it('doctor suggests a workConcurrency that fits the forwarding template into a quota of 10, and accepts that value', async () => {
  const h = await aHistory();
  const limited = (MaximumConcurrency: number) => [{ ...ENABLED, ScalingConfig: { MaximumConcurrency } }];
  const findingWith = (workers: number) => {
    h.inspection.mappings = async () => ({
      'events queue': limited(workers),
      'history queue': limited(2),
      'outbox queue': [],
    });
    return findingOf(h, 'Lambda concurrency');
  };
  h.inspection.unreservedConcurrency = async () => 10;

  expect(await findingWith(50)).toMatchObject({
    verdict: 'warn',
    detail: expect.stringContaining('set workConcurrency to 4 or less'),
  });
  expect(await findingWith(4)).toMatchObject({ verdict: 'ok' });
});

it.each(['--no-probes', '--probe shop --probe-type paid'])('doctor rejects --deep with %s', async (flags) => {
  expect(await (await aHistory()).run(`doctor --deep ${flags}`)).toMatchObject({
    code: 1,
    notes: expect.stringContaining('cannot be used with'),
  });
});

const HEALTHY = {
  points: [0],
  isFiring: false,
  actions: ['arn:aws:sns:eu-west-1:111122223333:alarms'],
  subscribers: 1,
};

it.each([
  [{}, []],
  [{ points: [] }, ['no metric from the sweep']],
  [{ isFiring: true }, ['firing: Parked']],
  [{ actions: [] }, ['notify nobody']],
  [{ subscribers: 0 }, ['no confirmed subscriber']],
])('the monitoring check reports the expected warnings for %j', async (change, warnings) => {
  const { points, subscribers, ...alarm } = { ...HEALTHY, ...change };
  const scene = await anOperatorOfADeployment();
  scene.points.set('OutboxOldestMs', points);
  const inspection = {
    alarms: async () => [{ name: 'Parked', ...alarm }],
    confirmedSubscribers: async () => subscribers,
  };

  const findings = await checkMonitoring(scene.deployment, inspection, scene.clock.now());

  expect(findings.filter(({ verdict }) => verdict !== 'ok')).toMatchObject(
    warnings.map((text) => ({ detail: expect.stringContaining(text) })),
  );
});

it("doctor skips the check of the sweep's metric on a stack that was just created", async () => {
  const { deployment, clock } = await anOperatorOfADeployment();
  const inspection = { alarms: async () => [], confirmedSubscribers: async () => 0 };

  const [sweep] = await checkMonitoring({ ...deployment, createdAt: clock.now() }, inspection, clock.now());

  expect(sweep).toMatchObject({ check: 'metrics and schedule', verdict: 'skip' });
});
