import { describe, expect, it } from 'vitest';
import { checkSweep } from '../../../../cli/doctor/monitoring-checks.ts';
import { days } from '../../../../lambda/core/time.ts';
import { UserError } from '../../../../lambda/core/user-error.ts';
import { anOperatorOfADeployment, ENABLED } from '../../../support/cli/a-deployment.ts';
import { createTestSystem, noise } from '../../../support/history/test-system.ts';

const findingOf = async (h: Awaited<ReturnType<typeof createTestSystem>>, name: string) =>
  (await h.json('doctor --no-probes')).find(({ check }) => check === name);

it('doctor fails for one recent database error, and warns once it is old', async () => {
  const h = await createTestSystem();
  for (const id of ['e1', 'e2']) await h.deliver(id, 'failing');
  expect(await findingOf(h, 'database')).toBeUndefined();
  const [row] = await h.stage.items('inbox');
  const lastError = { ...Object(row?.['lastError']), name: 'DatabaseUnavailable', message: 'The server\nrequires TLS' };
  await h.stage.put('inbox', { ...row, lastError });

  expect(await findingOf(h, 'database')).toMatchObject({
    verdict: 'fail',
    detail: expect.stringMatching(/^at least 1 event waiting.*\nrequires TLS/),
  });
  expect((await h.run('doctor --no-probes')).printed.join()).toContain('The server requires TLS');
  h.clock.advance(16 * 60_000);
  expect(await findingOf(h, 'database')).toMatchObject({ verdict: 'warn' });
});

it('doctor warns when the history cleanup has not run', async () => {
  const h = await createTestSystem();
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
    const h = await createTestSystem();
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
  const h = await createTestSystem();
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

describe("doctor's advice for a low concurrency quota", () => {
  async function lineFor(quota: number, limits: Readonly<Record<string, number>>) {
    const h = await createTestSystem();
    h.inspection.unreservedConcurrency = async () => quota;
    h.inspection.mappings = async () =>
      Object.fromEntries(
        Object.entries({ history: 2, ...limits }).map(([name, MaximumConcurrency]) => [
          `${name} queue`,
          [{ ...ENABLED, ScalingConfig: { MaximumConcurrency } }],
        ]),
      );
    return (await h.run('doctor --no-probes')).printed.find((line) => line.includes('Lambda concurrency'));
  }

  it.each([
    [10, 2, 'to 2.'],
    [51, 22, 'to 22 or less.'],
  ])(
    'fits a new project into a quota of %i with limits of %i, which doctor then accepts',
    async (quota, limit, text) => {
      expect(await lineFor(quota, { events: 50, outbox: 50 })).toContain(
        `set both workConcurrency and consumeConcurrency ${text}`,
      );
      expect(await lineFor(quota, { events: limit, outbox: limit })).toMatch(/^ok/);
    },
  );

  it.each([
    ['a consumer', 5, { events: 50, outbox: 50 }, 106],
    ['no consumer', 5, { events: 50 }, 56],
    ['a consumer', 9, { events: 50, outbox: 50 }, 106],
    ['deliverTo', 64, { events: 50, outbox: 10, deliveries: 50 }, 116],
  ])('names a sufficient quota if no limits fit a stack with %s into %i', async (_with, quota, limits, needed) => {
    expect(await lineFor(quota, limits)).toContain(`Raise the quota until at least ${needed} are unreserved.`);
    expect(await lineFor(needed, limits)).toMatch(/^ok/);
  });
});

it.each(['--no-probes', '--probe shop --probe-type paid'])('doctor rejects --deep with %s', async (flags) => {
  expect(await (await createTestSystem()).run(`doctor --deep ${flags}`)).toMatchObject({
    code: 1,
    notes: expect.stringContaining('cannot be used with'),
  });
});

const HEALTHY = { isFiring: false, actions: ['arn:aws:sns:eu-west-1:111122223333:alarms'], subscribers: async () => 1 };
const denied = () => Promise.reject(new UserError('cannot count the subscribers'));

it.each<[string, Partial<typeof HEALTHY>, readonly string[]]>([
  ['nothing for alarms with a confirmed subscriber', {}, []],
  ['a firing alarm', { isFiring: true }, ['warn  alarms: firing: Parked']],
  ['an alarm without an action', { actions: [] }, ['warn  alarm notifications: 1 alarm would notify nobody']],
  ['an unconfirmed subscription', { subscribers: async () => 0 }, ['has no confirmed subscriber']],
  ['a topic that it may not read as not checked', { subscribers: denied }, ['skip  alarm notifications']],
])('doctor reports %s, and exits with 0', async (_what, change, lines) => {
  const { subscribers, ...alarm } = { ...HEALTHY, ...change };
  const scene = await anOperatorOfADeployment();
  scene.deployment.alarms = async () => ({
    alarms: async () => [{ name: 'Parked', ...alarm }],
    confirmedSubscribers: subscribers,
  });
  const operator = scene.operate();

  expect(await operator.run('doctor', '--no-probes')).toBe(0);
  expect(operator.printed.filter((line) => !line.startsWith('ok'))).toEqual(
    lines.map((text) => expect.stringContaining(text)),
  );
});

it('doctor prints the command that sends a new confirmation link', async () => {
  const scene = await anOperatorOfADeployment();
  scene.deployment.alarms = async () => ({
    alarms: async () => [{ name: 'Parked', ...HEALTHY }],
    confirmedSubscribers: async () => 0,
  });
  const person = scene.operate();

  await person.run('doctor', '--no-probes', '--profile', 'live');

  expect(person.printed.join('\n')).toContain(
    `aws sns subscribe --region eu-west-1 --profile live --topic-arn ${HEALTHY.actions[0]} --protocol email --notification-endpoint ADDRESS`,
  );
});

it.each([
  ['passes if its metric arrives', [0], false, 'ok'],
  ['warns if its metric is missing', [], false, 'warn'],
  ['is skipped on a stack that was just created', [], true, 'skip'],
])('the check of the sweep %s', async (_what, values, isNew, verdict) => {
  const { deployment, clock, points } = await anOperatorOfADeployment();
  points.set('OutboxOldestMs', values);
  const createdAt = isNew ? clock.now() : undefined;

  expect(await checkSweep('sweep', { ...deployment, createdAt }, clock.now())).toMatchObject([{ verdict }]);
});

it.each([
  ['warns about messages that nothing reads', { depths: [1, 3] }, [expect.stringMatching(/^warn .*about 3 messages/)]],
  ['accepts a queue that has been emptied', { depths: [3, 0] }, []],
  ['accepts a reader that is not a Lambda function', { depths: [3], deleted: [5, 0] }, []],
  ['accepts an event source mapping', { depths: [3], mappings: [ENABLED] }, []],
])("doctor's check of the outbox queue %s", async (_what, given, lines) => {
  const { depths, deleted, mappings } = { deleted: [0], mappings: [], ...given };
  const scene = await anOperatorOfADeployment();
  const series = (values: readonly number[]) => values.map((value, atMs) => ({ atMs, value }));
  scene.series.set('outbox ApproximateNumberOfMessagesVisible', series(depths));
  scene.series.set('outbox NumberOfMessagesDeleted', series(deleted));
  scene.inspection.mappings = async () => ({ 'outbox queue': mappings });
  const operator = scene.operate();

  expect(await operator.run('doctor', '--no-probes')).toBe(0);
  expect(operator.printed.filter((line) => line.includes('reader of the outbox queue'))).toEqual(lines);
});
