/** Runs the current code on the inbox rows and queued messages that `record.ts` recorded in each shape. */
import { assert, describe, expect, it } from 'vitest';
import { sha256Hex } from '../../../lambda/core/inbox/inbox-key.ts';
import * as api from '../../../lambda/oncehook.ts';
import { factories } from '../../support/providers/factories.ts';
import { createReceiver, EVENTS } from '../../support/receiver.ts';
import { CASES, NEVER_DUPLICATES } from './cases.ts';
import { definitionOf, presetOf, REDELIVERY_MS, readDeliveries, type StoredState } from './recording.ts';

const recordings = [...readDeliveries()].flatMap(([shape, deliveries]) =>
  deliveries.map((recording) => {
    const { events = 1, collided = false } = CASES[recording.name] ?? {};
    return {
      ...recording,
      shape,
      events,
      hasEarlierIds: ['rules-1', 'rules-2'].includes(shape),
      collided: collided && shape === 'rules-1',
      provider: presetOf(api, recording),
    };
  }),
);
type Subject = (typeof recordings)[number];

/** A case in which rules 1 and 2 dropped one entry of the delivery. A redelivery now recovers that entry. */
const PARTLY_DROPPED = 'meta change behind a dropped message';
/** A case in which rules 1 and 2 treated all entries of the delivery as one event. */
const UNSPLIT = 'twilio stream of two';

async function upgrade(subject: Subject, { rows, messages }: StoredState, legacyIds = true) {
  const handled: string[] = [];
  const steps: string[] = [];
  const handle: api.Handler = async ({ type }, work) => {
    await work.step('call', async () => steps.push(type));
    handled.push(type);
  };
  const sources = api.defineSources({
    s: { ...definitionOf(subject.provider, subject), legacyIds, on: { '*': handle, revocation: handle } },
  });
  const receiver = await createReceiver(
    sources,
    { s: [subject.secret] },
    1_000_000,
    async () => subject.document ?? { kind: 'absent' },
  );
  for (const row of rows) await receiver.stage.put('inbox', row);
  receiver.clock.advance(REDELIVERY_MS);
  return {
    receiver,
    handled,
    steps,
    counts: () => ({
      applied: handled.length,
      parked: receiver.parked().map(({ parked }) => parked?.reason),
      queued: receiver.queued().length,
    }),
    async redeliver(request = subject.request) {
      expect((await receiver.send('s', request)).statusCode).toBeLessThan(300);
      await receiver.workAll();
    },
    async drain() {
      for (const message of messages) receiver.queues.put(EVENTS, message);
      await receiver.workAll();
    },
  };
}

type Upgraded = Awaited<ReturnType<typeof upgrade>>;

const applied = (count: number) => ({ applied: count, parked: [], queued: 0 });
const ambiguous = (count: number) => ({ applied: 0, parked: Array(count).fill('ambiguous-id'), queued: 0 });
const dropped = ({ name, hasEarlierIds }: Subject): number => (hasEarlierIds && name === PARTLY_DROPPED ? 1 : 0);

async function checkApplied(subject: Subject): Promise<void> {
  const { redeliver, counts } = await upgrade(subject, subject.applied);

  await redeliver();

  expect(counts()).toEqual(subject.collided ? ambiguous(subject.events) : applied(dropped(subject)));
}

async function checkQueued(subject: Subject): Promise<void> {
  const [before, after] = [await upgrade(subject, subject.queued), await upgrade(subject, subject.queued)];

  if (subject.hasEarlierIds && subject.preset === 'twilio' && !subject.name.includes('stream'))
    return checkQueuedWithoutUrl(subject, before, after);
  await before.drain();
  expect(before.counts()).toEqual(applied(subject.events - dropped(subject)));
  await before.redeliver();
  await after.redeliver();
  await after.drain();

  const expected = applied(NEVER_DUPLICATES.includes(subject.name) ? 2 : subject.events);
  expect([before.counts(), after.counts()]).toEqual([expected, expected]);
  expect(before.handled).toEqual(after.handled);
}

/** The current ID depends on the URL, which the message lacks, so it is parked whether or not a redelivery came first. */
async function checkQueuedWithoutUrl({ events }: Subject, before: Upgraded, after: Upgraded): Promise<void> {
  await before.drain();
  expect(before.counts()).toEqual(ambiguous(events));
  before.receiver.redrive('forced');
  await before.receiver.workAll();
  await before.redeliver();
  await after.redeliver();
  await after.drain();
  after.receiver.redrive('console');
  await after.receiver.workAll();

  expect([before.counts(), after.counts().applied]).toEqual([applied(events), events]);
}

describe.each(recordings)('$name in the shape $shape', (subject) => {
  if (subject.deduplicated) it('is not applied again', () => checkApplied(subject));

  it('is applied once if still queued, before or after a redelivery', () => checkQueued(subject));

  it('resumes a failed attempt without repeating its step', async () => {
    const { drain, counts, steps, receiver } = await upgrade(subject, subject.failed);
    // The message that a row names in `scheduledBy` waits until its retry is due.
    for (const { lastError } of subject.failed.rows) {
      const { scheduledBy, nextAttemptAt } = Object(lastError);
      if (scheduledBy !== undefined)
        receiver.clock.advance(Math.max(0, Date.parse(nextAttemptAt) - receiver.clock.now()));
    }

    await drain();

    expect(counts()).toEqual(
      subject.collided || (subject.hasEarlierIds && subject.name === UNSPLIT)
        ? ambiguous(subject.events)
        : applied(subject.effects),
    );
    expect(steps).toEqual([]);
  });

  const outcome = CASES[subject.name]?.similar?.outcome;
  if (outcome !== undefined && subject.shape === 'rules-1') {
    it(`gives the outcome ${outcome} to a different body that had the same earlier ID`, async () => {
      const { redeliver, receiver } = await upgrade(subject, subject.applied);

      await redeliver(subject.similar);

      expect(receiver.finalOutcomes()).toMatchObject([{ kind: outcome }]);
    });
  }
});

it('every preset has a compatibility case, and every case of a released preset has a recording', () => {
  const released = new Set(recordings.map(({ preset }) => preset));
  const due = Object.entries(CASES).flatMap(([name, { preset }]) => (released.has(preset) ? [name] : []));

  expect(new Set(Object.values(CASES).map(({ preset }) => preset))).toEqual(
    new Set([...factories.values()].map(({ name }) => name)),
  );
  expect(new Set(recordings.map(({ name }) => name))).toEqual(new Set(due));
});

it.each([
  ['attemptNumber', { attemptNumber: 3 }, applied(0)],
  ['more than attemptNumber', { attemptNumber: 3, toObjectId: 8 }, ambiguous(1)],
])(
  'does not reapply a HubSpot association event of rules 1 when its retry differs in %s',
  async (_what, changes, expected) => {
    const subject = recordings.find(({ name, shape }) => name === 'hubspot association' && shape === 'rules-1');
    assert(subject !== undefined);
    const [entry] = JSON.parse(String(subject.request.body));
    const bodyHash = sha256Hex(JSON.stringify([{ ...entry, attemptNumber: 1 }]));
    const rows = subject.applied.rows.map((row) => ({ ...row, bodyHash }));
    const { receiver, counts } = await upgrade(subject, { rows, messages: [] });

    await receiver.sendSigned('s', { body: JSON.stringify([{ ...entry, ...changes }]) });
    await receiver.workAll();

    expect([counts(), receiver.finalOutcomes().length]).toEqual([expected, 1]);
  },
);

const earlierRules = new Map(
  recordings.flatMap(({ preset, provider }) =>
    (provider.earlierIdRules ?? []).map(({ version }) => [`${preset} ${version}`, { preset, version }] as const),
  ),
);

it.each([...earlierRules.values()])(
  'the compatibility checks fail if the earlier ID rule $version of $preset is removed',
  async ({ preset, version }) => {
    async function checkAll(): Promise<void> {
      for (const subject of recordings.filter((one) => one.preset === preset)) {
        const rest = subject.provider.earlierIdRules?.filter((rule) => rule.version !== version) ?? [];
        const mutant = {
          ...subject,
          provider: { ...subject.provider, earlierIdRules: rest.length > 0 ? rest : undefined },
        };
        if (subject.deduplicated) await checkApplied(mutant);
        await checkQueued(mutant);
      }
    }

    await expect(checkAll()).rejects.toMatchObject({ name: 'AssertionError' });
  },
);

it.each(recordings.filter(({ name, hasEarlierIds }) => hasEarlierIds && name === 'adyen report'))(
  'does not look up a row of $shape if legacyIds is false',
  async (subject) => {
    const { redeliver, counts, receiver } = await upgrade(subject, subject.applied, false);

    await redeliver();

    expect(counts()).toEqual(applied(1));
    expect(receiver.stage.calls.filter(({ name }) => name.includes('Get'))).toEqual([]);
  },
);

it.each(recordings.filter(({ name }) => name === UNSPLIT || name === 'twitch revocation'))(
  'parks a $name event queued in the shape $shape if the only handler is for the type that the event used to have',
  async (subject) => {
    const on = { [CASES[subject.name]?.type ?? '']: async () => {} };
    const receiver = await createReceiver(
      api.defineSources({ s: { ...definitionOf(subject.provider, subject), legacyIds: false, on } }),
      {},
    );

    for (const message of subject.queued.messages) receiver.queues.put(EVENTS, message);
    await receiver.workAll();

    expect(receiver.parked().map(({ parked }) => parked?.reason)).toEqual(Array(subject.events).fill('no-handler'));
  },
);

it('parks a new Twilio stream if the only handler is for the type that it used to have', async () => {
  const subject = recordings.find(({ name }) => name === UNSPLIT);
  assert(subject !== undefined);
  const on = { [CASES[subject.name]?.type ?? '']: async () => {} };
  const sources = api.defineSources({ s: { ...definitionOf(subject.provider, subject), on } });
  const receiver = await createReceiver(sources, { s: [subject.secret] });

  await receiver.send('s', subject.request);
  await receiver.workAll();

  expect(receiver.parked().map(({ parked }) => parked?.reason)).toEqual(['no-handler', 'no-handler']);
});
