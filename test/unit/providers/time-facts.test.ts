/** Checks every preset against its row in `TIME_FACTS`. Each delivery is signed once, and then ages. */
import { assert, describe, expect, it } from 'vitest';
import { AGE_MARGIN } from '../../../lambda/core/inbox/dedup-window.ts';
import { days, seconds, toIso } from '../../../lambda/core/time.ts';
import { headerNamesIn } from '../../../lambda/providers/engine/header-case.ts';
import { T0 } from '../../support/manual-clock.ts';
import { factories } from '../../support/providers/factories.ts';
import { type Sample, TIME_FACTS } from '../../support/providers/time-facts.ts';
import { aProvider } from './a-provider.ts';

/** The greatest age at which an event is new in the receiver's window of 14 days. */
const OLDEST_EVENT = days(14) - AGE_MARGIN - 1000;

it('has a row for every preset', () => {
  expect(Object.keys(TIME_FACTS).toSorted()).toEqual([...factories.keys()].toSorted());
});

describe.each(Object.entries(TIME_FACTS))('%s', (name, facts) => {
  const { signedTime, eventTime, idIsSigned, unsignedSample } = facts;
  const preset = factories.get(name)?.(facts.options);
  assert(preset !== undefined);
  const oldest = signedTime === undefined ? OLDEST_EVENT : seconds(signedTime.toleranceSeconds);

  const capture = async (sample: Sample = facts.sample) => {
    const provider = await aProvider(preset);
    const delivery = await (typeof sample === 'string' ? provider.sign(sample, {}) : provider.sign('', sample));
    const names = new Set([...Object.keys(delivery.headers ?? {}), ...preset.headers, ...headerNamesIn(preset.id)]);
    return {
      ...provider,
      delivery,
      /** Replays the delivery once for each header, with that header changed. Changing a signed one gets 401. */
      async replay() {
        for (const header of names) await provider.deliver(delivery, { [header]: 'other' });
      },
    };
  };

  it(eventTime === undefined ? 'reads no event time' : "reads the event's time", async () => {
    const { deliver, delivery, runs } = await capture();

    await deliver(delivery);

    expect(runs).toMatchObject([{ occurredAt: eventTime === undefined ? undefined : toIso(T0) }]);
  });

  it('applies a first delivery at its oldest accepted age', async () => {
    const { deliver, delivery, clock } = await capture();

    clock.advance(oldest);

    expect(await deliver(delivery)).toBe('processed');
  });

  if (signedTime !== undefined) {
    it('rejects it a second later, and reports that its signature was correct', async () => {
      const { deliver, delivery, clock, rejections } = await capture();

      clock.advance(oldest + 1000);
      await deliver(delivery);

      expect(rejections).toEqual([{ kind: 'unauthenticated', reason: 'timestamp_too_old', isSigned: true }]);
    });

    it('has a tolerance that outlasts a cold start, and ends before the shortest dedup window', () => {
      expect(oldest).toBeGreaterThanOrEqual(seconds(300));
      expect(oldest).toBeLessThan(days(1) - AGE_MARGIN);
    });
  }

  if (signedTime?.retries === 'keep-first') {
    it('applies the last retry, even if it is ten minutes late', async () => {
      const { deliver, delivery, clock } = await capture();

      for (const minutes of [...signedTime.delayMinutes, 10]) clock.advance(seconds(minutes * 60));

      expect(await deliver(delivery)).toBe('processed');
    });
  }

  if (idIsSigned === 'no' || idIsSigned === '–') {
    it('lets a captured delivery apply again, or be altered', async () => {
      const { deliver, delivery, replay, clock, runs } = await capture();

      await deliver(delivery);
      clock.advance(seconds(1));
      await replay();
      const altered = await deliver({ ...delivery, body: `${delivery.body} ` });

      expect(runs.length > 1 || altered === 'duplicate').toBe(true);
    });
  } else {
    it('applies a captured delivery once, at its oldest accepted age and with any header changed', async () => {
      const { deliver, delivery, replay, clock, runs } = await capture();

      await deliver(delivery);
      clock.advance(oldest);
      await replay();

      expect([await deliver(delivery), runs.length]).toEqual(['duplicate', 1]);
    });

    const isProtected = signedTime !== undefined || eventTime !== undefined || name === 'sslcommerz';
    it(`${isProtected ? 'does not apply' : 'applies'} a captured delivery again after the dedup window`, async () => {
      const { deliver, delivery, replay, clock, runs } = await capture();

      await deliver(delivery);
      clock.advance(days(20));
      await replay();

      expect(runs).toHaveLength(isProtected ? 1 : 2);
    });

    it('has an unsigned sample if any ID comes from an unsigned header', () => {
      const signed = headerNamesIn(preset.scheme);
      const readsUnsigned = headerNamesIn(preset.id).some((header) => !signed.includes(header));

      expect([idIsSigned === 'partly', unsignedSample !== undefined]).toEqual([readsUnsigned, readsUnsigned]);
    });
  }

  if (unsignedSample !== undefined) {
    it('lets an event with an unsigned ID apply again, but for only 300 seconds if a time is signed', async () => {
      const { deliver, delivery, replay, clock, runs } = await capture(unsignedSample);

      await deliver(delivery);
      clock.advance(seconds(300));
      await replay();
      clock.advance(seconds(1));

      expect(runs).toHaveLength(2);
      expect(await deliver(delivery)).toBe(signedTime === undefined ? 'duplicate' : 'timestamp_too_old');
    });
  }
});
