import { describe, expect, it } from 'vitest';
import { milliseconds } from '../../lambda/core/time.ts';
import { createDeliverTelemetry } from '../../lambda/extensions/outbound-webhooks/adapters/deliver-telemetry.ts';
import { LOCAL_ACCOUNT_ID, LOCAL_REGION } from '../../packages/local/stack/template/physical-names.ts';
import { parseTemplate } from '../../packages/local/stack/template/template.ts';
import { emittedIn, isFiring, readShown, valuesIn } from '../support/shown-metrics.ts';
import { aStack, DELIVERING, type StackOptions } from '../support/stack/a-stack.ts';
import { collectWrittenLines } from '../support/written-lines.ts';

const shownBy = (options: StackOptions = {}) => {
  const { stack, template } = aStack(options);
  const place = { region: LOCAL_REGION, accountId: LOCAL_ACCOUNT_ID };
  return readShown(parseTemplate(template.toJSON(), { stackName: stack.stackName, directory: '' }), place);
};

const { alarms } = shownBy(DELIVERING);
const alarm = (name: string) => {
  const found = alarms.find((each) => each.name === name);
  if (found === undefined) throw new Error(`there is no alarm ${name}`);
  return found;
};

const MINUTE_MS = 60_000;

/** For each alarm, one period of data points that must not fire it and one that must. */
const PERIODS: Readonly<Record<string, { readonly quiet: readonly number[]; readonly firing: readonly number[] }>> = {
  NotAcknowledged: { quiet: [0, 0, 0], firing: [0, 1, 0] },
  ManyRefused: { quiet: [300, 300, 300, 99], firing: [300, 300, 300, 100] },
  SignedButRejected: { quiet: [], firing: [1] },
  EventWarnings: { quiet: [], firing: [1] },
  ReceiveErrors: { quiet: [0, 0, 0], firing: [0, 0, 1] },
  ReceiveThrottles: { quiet: [0, 0, 0], firing: [0, 0, 1] },
  WorkErrors: { quiet: [0, 0], firing: [0, 1] },
  WorkThrottles: { quiet: [0, 0], firing: [0, 1] },
  OutboxStuck: { quiet: [0, 0, 0, 0, 0], firing: [0, 0, 1, 1, 1] },
  OutboxOldest: { quiet: [0, 9 * MINUTE_MS, 10 * MINUTE_MS - 1], firing: [9 * MINUTE_MS, 10 * MINUTE_MS] },
  DispatchIteratorAge: { quiet: [10, 59 * MINUTE_MS], firing: [59 * MINUTE_MS, 60 * MINUTE_MS] },
  StreamFailures: { quiet: [0, 0], firing: [1, 0] },
  EventsInFlight: { quiet: [79_999, 79_999], firing: [0, 80_000] },
  DeliveriesInFlight: { quiet: [79_999, 79_999], firing: [0, 80_000] },
  HistoryOverdue: { quiet: [0, 1440 * MINUTE_MS - 1], firing: [0, 1441 * MINUTE_MS] },
};

describe('the alarms', () => {
  it('each have a threshold test in this file', () => {
    expect(alarms.map(({ name }) => name).toSorted()).toEqual(Object.keys(PERIODS).toSorted());
  });

  it.each(Object.entries(PERIODS))('%s fires at its threshold and not below it', (name, { quiet, firing }) => {
    expect([isFiring(alarm(name), quiet), isFiring(alarm(name), firing)]).toEqual([false, true]);
  });

  it('do not fire on missing data, except OutboxOldest, which the sweep reports continuously', () => {
    const firing = alarms.filter((each) => isFiring(each, [])).map(({ name }) => name);

    expect(firing).toEqual(['OutboxOldest']);
  });
});

describe('the metrics of an outbound webhook attempt', () => {
  const written = collectWrittenLines();

  it('match the metrics on the targets widget', () => {
    const telemetry = createDeliverTelemetry('Oncehook/Oncehook-dev');
    for (const status of [204, 500]) {
      telemetry.attempted({
        messageId: 'patient#e1#1',
        topic: 'receipt.requested',
        target: 'billing',
        attempt: 1,
        result: { kind: 'answered', status, retryAfter: undefined },
        duration: milliseconds(40),
      });
    }
    const lines: readonly Readonly<Record<string, unknown>>[] = written.map((line) => JSON.parse(line));

    const emitted = lines.flatMap(emittedIn);
    const { onDashboard } = shownBy(DELIVERING);
    const shown = onDashboard.filter(({ name }) => emitted.some((each) => each.name === name));

    expect(shown.map(({ namespace, name, dimensions }) => [namespace, name, dimensions])).toEqual([
      ['Oncehook/Oncehook-dev', 'Delivered', {}],
      ['Oncehook/Oncehook-dev', 'DeliveryFailed', {}],
    ]);
    for (const metric of shown) expect(valuesIn(lines, metric).map(({ value }) => value)).toEqual([1]);
    expect(emitted.map(({ sets }) => sets)).toEqual([
      [{ source: 'patient' }, {}],
      [{ source: 'patient' }, {}],
    ]);
  });
});
