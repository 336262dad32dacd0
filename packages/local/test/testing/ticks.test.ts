import { expect, it } from 'vitest';
import { defineSources, type Handler, hours, Permanent, schedule, type Tick } from '../../../../lambda/oncehook.ts';
import type { TestReceiver } from '../../testing/api.ts';
import { testReceiver } from '../../testing/test-receiver.ts';

const tables = { runs: { partitionKey: 'time' } };
const now = new Date('2027-01-15T06:10:00Z');

const count: Handler<Tick> = async ({ body }, work) => {
  work.write({
    Update: {
      TableName: 'runs',
      Key: { time: body.time },
      UpdateExpression: 'ADD applied :one',
      ExpressionAttributeValues: { ':one': 1 },
    },
  });
};

const every = (everyMinutes: number, tick = count) => ({ provider: schedule({ everyMinutes }), on: { tick } });
const sources = defineSources({ clock: every(60) });

const runs = (receiver: TestReceiver<'runs'>): readonly string[] =>
  receiver.items('runs').map(({ time, applied }) => `${time} ${applied}`);

it('applies each tick once during advance, under its time', async () => {
  await using receiver = await testReceiver({ sources, tables, now });

  await receiver.advance(hours(1) - 600_000);
  const outcomes = await receiver.advance(hours(1));

  expect(runs(receiver)).toEqual(['2027-01-15T07:00:00.000Z 1', '2027-01-15T08:00:00.000Z 1']);
  expect(outcomes.at(-1)).toMatchObject({ source: 'clock', id: '2027-01-15T08:00:00.000Z', type: 'tick' });
});

it('does not tick during drain', async () => {
  await using receiver = await testReceiver({ sources, tables, now });

  expect(await receiver.drain()).toEqual([]);
});

it('runs only the ticks that a test sends with ticks: false', async () => {
  await using receiver = await testReceiver({ sources, tables, now, ticks: false });

  await receiver.send('clock', { time: now });
  await receiver.advance(hours(3));

  expect(runs(receiver)).toEqual(['2027-01-15T06:10:00.000Z 1']);
});

it('treats a sent tick with the time of a scheduled one as its duplicate', async () => {
  await using receiver = await testReceiver({ sources, tables, now });

  await receiver.advance(hours(1));
  await receiver.send('clock', { time: new Date('2027-01-15T07:00:00Z') });
  await receiver.drain();

  expect(runs(receiver)).toEqual(['2027-01-15T07:00:00.000Z 1']);
});

it('asks for the time of a sent tick that has none', async () => {
  await using receiver = await testReceiver({ sources, tables, now, ticks: false });

  await expect(receiver.send('clock', {})).rejects.toThrow('{ time: receiver.now }');
  await receiver.send('clock', { time: receiver.now });
  await receiver.drain();

  expect(runs(receiver)).toEqual(['2027-01-15T06:10:00.000Z 1']);
});

it('starts at a time at which every schedule ticks', async () => {
  await using receiver = await testReceiver({ sources: defineSources({ a: every(20), b: every(30) }), tables });

  expect(receiver.now.getTime() % hours(1)).toBe(0);
});

it('applies 60 parked ticks once each after a redrive', async () => {
  let isBroken = true;
  const tick: Handler<Tick> = async (event, work) => {
    if (isBroken) throw new Permanent('broken');
    return count(event, work);
  };
  await using receiver = await testReceiver({ sources: defineSources({ clock: every(1, tick) }), tables, now });
  await receiver.advance(hours(1));
  expect(receiver.parked).toHaveLength(60);

  isBroken = false;
  receiver.redrive();
  await receiver.drain();

  expect(receiver.items('runs').map(({ applied }) => applied)).toEqual(Array(60).fill(1));
});

it('supersedes a failed tick once a newer one is applied, if the rule has an order by time', async () => {
  const handle: Handler<Tick> = async (event, work) => {
    if (event.body.time.includes('T07')) throw new Error('down');
    return count(event, work);
  };
  const order = { resource: () => 'clock', sequence: ({ body }: { body: Tick }) => body.time };
  const ordered = defineSources({
    clock: { provider: schedule({ everyMinutes: 60 }), on: { tick: { handle, order } } },
  });
  await using receiver = await testReceiver({ sources: ordered, tables, now });

  await receiver.advance(hours(2));
  await receiver.drain();

  expect(runs(receiver)).toEqual(['2027-01-15T08:00:00.000Z 1']);
  expect(receiver.outcomes.findLast(({ id }) => id.includes('T07'))).toMatchObject({ outcome: 'superseded' });
});
