import type { PoolClient } from 'pg';
import { describe, expect, it, onTestFinished } from 'vitest';
import { defineSources, forward, hours, publish, schedule } from '../../../lambda/oncehook.ts';
import { fromPglite, postgres } from '../../../lambda/postgres.ts';
import { testReceiver } from '../../../packages/local/testing.ts';
import { startPglite } from '../../support/pglite.ts';
import { startRoute } from '../../support/route-server.ts';

const define = (options: object, everyMinutes = 60) =>
  defineSources({ clock: { provider: schedule({ everyMinutes }), on: { tick: async () => {} }, ...options } });

describe('the definition of a schedule', () => {
  it('accepts exactly the intervals that divide an hour, or are whole hours that divide a day', () => {
    const isAccepted = (everyMinutes: number): boolean => {
      try {
        return schedule({ everyMinutes }).everyMinutes === everyMinutes;
      } catch {
        return false;
      }
    };
    const all = Array.from({ length: 2881 }, (_, n) => n);

    expect(all.filter(isAccepted)).toEqual(all.filter((n) => 60 % n === 0 || (n % 60 === 0 && 1440 % n === 0)));
    expect(() => schedule({ everyMinutes: 7 })).toThrow(/everyMinutes.*one of 1, 2, 3/);
  });

  it.each([
    [1, 1],
    [20, 1],
    [30, 2],
    [60, 3],
    [1440, 72],
  ])('gives an interval of %i minutes a quietAfter of %i hours', (everyMinutes, expected) => {
    expect(define({}, everyMinutes).get('clock')?.quietAfter).toBe(hours(expected));
  });

  it('takes a quietAfter that is longer than the interval', () => {
    expect(define({ quietAfter: hours(2) }).get('clock')?.quietAfter).toBe(hours(2));
  });

  it.each<[object, RegExp]>([
    [{ quietAfter: hours(1) }, /quietAfter must be longer than the schedule's interval/],
    [{ on: { hourly: async () => {} } }, /on needs the key 'tick'/],
    [{ id: () => 'a' }, /id cannot be used: a tick's ID is its time/],
    [{ findTenant: async () => undefined }, /findTenant cannot be used: a schedule has no URL/],
    [{ publicUrl: 'https://example.com' }, /publicUrl cannot be used: a schedule has no URL/],
    [{ reconcileEvery: hours(1) }, /reconcileEvery cannot be used: a schedule/],
    [{ process: 'inline' }, /process 'inline' cannot be used/],
    [{ onFailure: 'ask-provider' }, /onFailure 'ask-provider' cannot be used: a schedule/],
  ])('refuses %o with one cause', (options, cause) => {
    expect(() => define(options)).toThrow(cause);
    expect(() => define(options)).toThrow(/^[^;]*$/);
  });
});

describe("a tick's rule", () => {
  const now = new Date('2027-01-15T06:30:00Z');
  const TIME = '2027-01-15T07:00:00.000Z';

  it('commits to PostgreSQL once', async () => {
    const pglite = await startPglite();
    onTestFinished(() => pglite.close());
    await pglite.exec('create table runs (time text)');
    const db = postgres<PoolClient>(() => Promise.reject(new Error('tests do not connect')));
    const tick = db.handler(
      async (event, work) => void (await work.tx.query('insert into runs values ($1)', [event.id])),
    );
    const options = { now, postgres: { db, database: fromPglite(pglite) } };
    await using receiver = await testReceiver({ sources: define({ on: { tick } }), ...options });

    await receiver.advance(hours(1));
    await receiver.send('clock', { time: TIME });
    await receiver.drain();

    expect((await pglite.query('table runs')).rows).toEqual([{ time: TIME }]);
  });

  it('publishes the tick', async () => {
    const sources = define({ on: { tick: publish('jobs') } });
    await using receiver = await testReceiver({ sources, now, targets: { jobs: 'queue' } });

    await receiver.advance(hours(1));

    expect(receiver.published).toMatchObject([{ target: 'jobs', body: JSON.stringify({ time: TIME }) }]);
  });

  it('forwards the tick with the signature that its error advises', async () => {
    const route = await startRoute();
    onTestFinished(route.close);
    const on = (options: object) => ({
      on: { tick: forward(route.url, { secret: 'route', allowPrivateNetwork: true, ...options }) },
    });
    expect(() => define(on({}))).toThrow("Set signature: 'standard-webhooks'");
    const secrets = { route: `whsec_${Buffer.alloc(24, 7).toString('base64')}` };
    await using receiver = await testReceiver({
      sources: define(on({ signature: 'standard-webhooks' })),
      now,
      secrets,
    });

    await receiver.advance(hours(1));

    expect(route.requests.map(({ body }) => JSON.parse(body.toString()))).toEqual([{ time: TIME }]);
  });

  it('does not run before parkBefore', async () => {
    await using receiver = await testReceiver({ sources: define({ parkBefore: '2027-01-15T07:30:00Z' }), now });

    await receiver.advance(hours(2));

    expect(receiver.parked).toMatchObject([{ id: TIME, reason: 'expired' }]);
    expect(receiver.outcomes.at(-1)).toMatchObject({ id: '2027-01-15T08:00:00.000Z', outcome: 'processed' });
  });
});
