import { describe, expect, it } from 'vitest';
import { firesAt, resolvedAlarms } from '../support/alarm-over-time.ts';
import { aStack, DELIVERING } from '../support/stack/a-stack.ts';
import { lambda, onlyResource, resourcesOf, resourcesOfType } from '../support/stack/template.ts';

const built = aStack(DELIVERING);
const { template } = built;
const mappings = Object.entries(resourcesOfType(template, 'AWS::Lambda::EventSourceMapping')).filter(([id]) =>
  id.startsWith('Keeper'),
);

describe('the keeper', () => {
  it('reads each DLQ, whose visibility timeout exceeds its own timeout', () => {
    const queues = mappings.map(([, { Properties }]) => Properties.EventSourceArn['Fn::GetAtt'][0]);

    expect(queues).toEqual(
      ['Retries', 'Outbox', 'Deliveries'].map((name) => expect.stringMatching(`^${name}QueuesDeadLetters`)),
    );
    for (const id of queues)
      expect(resourcesOf(template)[id]?.Properties.VisibilityTimeout).toBeGreaterThan(
        lambda(template, 'Keeper').Properties.Timeout,
      );
  });

  it('is connected only after every other resource of the receiver', () => {
    const others = Object.keys(resourcesOf(template)).filter(
      (id) => !id.startsWith('Accounts') && !mappings.some(([own]) => own === id),
    );

    for (const [, { DependsOn }] of mappings) expect(DependsOn?.toSorted()).toEqual(others.toSorted());
  });

  it('has a retained bucket without expiry or versions', () => {
    const { template: live } = aStack({ context: { stage: 'prod' } });
    const { Properties, DeletionPolicy } = onlyResource(live, 'AWS::S3::Bucket', 'Parked');

    expect([DeletionPolicy, Properties.LifecycleConfiguration, Properties.VersioningConfiguration]).toEqual([
      'RetainExceptOnCreate',
      undefined,
      undefined,
    ]);
  });
});

describe('the alarms on parked work', () => {
  const alarms = resolvedAlarms(built);
  const NOW = 3_600_000;

  it.each([
    ['EventsDlq', 'ParkedEvents'],
    ['OutboxDlq', 'ParkedMessages'],
    ['DeliveriesDlq', 'ParkedWebhooks'],
  ])('%s fires for %s or a dead letter, and not when nothing is parked', (name, count) => {
    const firesWith = (metric: string): boolean =>
      firesAt(alarms.get(name) ?? {}, (each) => [{ atMs: NOW - 60_000, value: Number(each.name === metric) }], NOW);

    expect(
      [count, 'ApproximateNumberOfMessagesVisible', 'ApproximateNumberOfMessagesNotVisible', 'none'].map(firesWith),
    ).toEqual([true, true, true, false]);
  });
});

it('Parked fires for a data point that arrives six minutes late', () => {
  const late = ({ name }: { name: string }) => (name === 'Parked' ? [{ atMs: 0, value: 1 }] : []);

  expect(firesAt(resolvedAlarms(built).get('Parked') ?? {}, late, 6 * 60_000)).toBe(true);
});

describe.each([
  ['two DLQs', aStack(), ['Retries', 'Outbox']],
  ['three DLQs', built, ['Retries', 'Outbox', 'Deliveries']],
])('with %s', (_name, stack, dlqs) => {
  const alarms = resolvedAlarms(stack);
  type Values = Readonly<Record<string, number | undefined>>;

  /** The minutes at which an alarm begins to fire. A DLQ's metric is named like `Outbox NumberOfEmptyReceives`. */
  function pagesOf(name: string, minutes: number, valuesAt: (minute: number) => Values): readonly number[] {
    const states = Array.from({ length: minutes }, (_, now) =>
      firesAt(
        alarms.get(name) ?? {},
        ({ name: metric, dimensions: { QueueName = '' } }) => {
          const dlq = dlqs.find((each) => QueueName.includes(`${each}QueuesDeadLetters`));
          return Array.from({ length: Math.min(20, now + 1) }, (_, age) => now - age).flatMap((minute) => {
            const value = valuesAt(minute)[dlq === undefined ? metric : `${dlq} ${metric}`];
            return value === undefined ? [] : [{ atMs: minute * 60_000, value }];
          });
        },
        now * 60_000,
      ),
    );
    return states.flatMap((fires, minute) => (fires && states[minute - 1] !== true ? [minute] : []));
  }

  const POLLED: Values = Object.fromEntries(
    dlqs.flatMap((dlq) => [
      [`${dlq} NumberOfEmptyReceives`, 15],
      [`${dlq} NumberOfMessagesDeleted`, 0],
      [`${dlq} ApproximateNumberOfMessagesVisible`, 0],
      [`${dlq} ApproximateNumberOfMessagesNotVisible`, 0],
    ]),
  );
  const HEALTHY: Values = { ...POLLED, ParkedEvents: 0 };

  it.each(['Parked', 'KeeperSilent'])('%s is quiet for a healthy day', (name) => {
    expect(pagesOf(name, 1440, () => HEALTHY)).toEqual([]);
  });

  it('a first deployment fires no alarm', () => {
    const deployment = (minute: number): Values => (minute < 20 ? {} : minute < 23 ? POLLED : HEALTHY);

    expect(pagesOf('KeeperSilent', 60, deployment)).toEqual([]);
    expect(pagesOf('Parked', 60, deployment)).toEqual([]);
  });

  it.each([
    ['first reports after 23 minutes', 23, []],
    ['never reports', Infinity, [30]],
  ])('if the sweep of a first deployment %s, OutboxOldest waits for its warm-up', (_sweep, firstAt, pages) => {
    expect(pagesOf('OutboxOldest', 60, (minute) => (minute < firstAt ? {} : { OutboxOldestMs: 0 }))).toEqual(pages);
  });

  it('KeeperSilent fires after 15 minutes without a count, and not for one failed run', () => {
    expect(pagesOf('KeeperSilent', 90, (minute) => (minute === 30 ? POLLED : HEALTHY))).toEqual([]);
    expect(pagesOf('KeeperSilent', 90, (minute) => (minute > 30 ? POLLED : HEALTHY))).toEqual([45]);
  });

  it('KeeperSilent fires if both the schedule and the mappings stop', () => {
    expect(pagesOf('KeeperSilent', 90, (minute) => (minute > 30 ? {} : HEALTHY))).toEqual([45]);
  });

  describe.each(dlqs)('KeeperSilent, for the DLQ of %s,', (dlq) => {
    const inFlight = { ...HEALTHY, [`${dlq} ApproximateNumberOfMessagesNotVisible`]: 1 };
    const stored = { ...inFlight, [`${dlq} NumberOfMessagesDeleted`]: 1 };

    it.each([
      ['cannot be stored', inFlight],
      ['is not received', { ...HEALTHY, [`${dlq} ApproximateNumberOfMessagesVisible`]: 1 }],
    ])('fires if a dead letter %s', (_case, values) => {
      expect(pagesOf('KeeperSilent', 90, (minute) => (minute >= 30 ? values : HEALTHY))).toEqual([40]);
    });

    it('is quiet if a dead letter is stored at the second try, or a flood is being stored', () => {
      const once = (minute: number): Values => (minute < 30 || minute > 36 ? HEALTHY : minute < 36 ? inFlight : stored);

      expect([pagesOf('KeeperSilent', 90, once), pagesOf('KeeperSilent', 90, () => stored)]).toEqual([[], []]);
    });
  });

  it.each(['Parked', 'Outbox NumberOfMessagesDeleted'])('Parked fires for each new %s', (metric) => {
    const parked = (minute: number): Values => ({ ...HEALTHY, ...([10, 50].includes(minute) && { [metric]: 1 }) });

    expect(pagesOf('Parked', 90, parked)).toEqual([10, 50]);
  });
});
