import { describe, expect, it } from 'vitest';
import { type EventRule, type Handler, onceConsumer, publish } from '../../../../lambda/oncehook.ts';
import { attempt } from '../../../../lambda/testing.ts';
import { captureWarnings, EVENT, put, receiverOf } from '../../../support/flows/a-handler-receiver.ts';

const naming =
  (name: string): Handler =>
  async (event, work) => {
    work.alsoOnce(name);
    work.write(put(event.id));
  };
const ordering = (resource: string, handle: Handler = async () => {}): EventRule => ({
  order: { resource: () => resource, sequence: () => 1 },
  handle,
});

/** A payload whose own text explains the word `null` in a name. */
const NULL_AS_TEXT = { ...EVENT, login: 'null' };

describe.each([
  ['an alsoOnce name', naming],
  ['an order.resource', ordering],
])('%s', (_what, ruleOf) => {
  it.each(['paid:undefined', 'null', 'order_NaN_7', 'paid:[object Object]', 'order:[object Promise]'])(
    'parks the event if it is %s',
    async (name) => {
      const receiver = await receiverOf(ruleOf(name));

      expect((await receiver.send('shop', EVENT)).outcome).toBe('parked');
    },
  );

  it('only raises suspect-name if the payload has the word as text', async () => {
    captureWarnings();
    const receiver = await receiverOf(ruleOf('user:null'));

    const { outcome, warnings } = await receiver.send('shop', NULL_AS_TEXT);

    expect([outcome, warnings]).toEqual(['processed', ['suspect-name']]);
  });

  it.each(['annulled:7', 'nullable', 'in_1NaN4x', 'nan', 'NULL', 'annullé', 'nullité'])('accepts %s', async (name) => {
    const receiver = await receiverOf(ruleOf(name));

    expect((await receiver.send('shop', EVENT)).warnings).toBeUndefined();
  });

  it('is not reported if ignoreWarnings lists suspect-name', async () => {
    const printed = captureWarnings();
    const receiver = await receiverOf(ruleOf('acct:null:7'), { ignoreWarnings: ['suspect-name'] });

    const { outcome, warnings } = await receiver.send('shop', EVENT);

    expect([outcome, warnings, printed()]).toEqual(['processed', undefined, '[]']);
  });

  it('is printed by attempt, without the name, which can hold payload data', async () => {
    const printed = captureWarnings();

    const attempted = await attempt(ruleOf('ann@example.com:null'), { body: NULL_AS_TEXT });

    expect([attempted.outcome, attempted.warnings]).toEqual(['committed', ['suspect-name']]);
    expect(printed()).toContain('suspect-name');
    expect(printed()).not.toContain('ann@');
  });
});

it.each([
  [[], 'parked'],
  [['suspect-name'], 'duplicate'],
] as const)('with ignoreWarnings %j, a second event under such a name is %s', async (ignoreWarnings, expected) => {
  const receiver = await receiverOf(naming('paid:null'), { ignoreWarnings });
  captureWarnings();
  await receiver.send('shop', NULL_AS_TEXT);

  const { outcome } = await receiver.send('shop', { ...NULL_AS_TEXT, id: 'evt_2' });

  expect(outcome).toBe(expected);
});

it("raises suspect-name for a consumer's name", async () => {
  captureWarnings();
  const consumer = onceConsumer(async (_message, work) => {
    work.alsoOnce('receipt:null');
    work.write(put('a'));
  });
  const receiver = await receiverOf(async (_event, work) => work.emit('receipt', NULL_AS_TEXT), {}, { consumer });
  await receiver.send('shop', EVENT);

  expect((await receiver.drain()).map(({ warnings }) => warnings)).toEqual([['suspect-name']]);
});

it.each([
  [[], ['suspect-name']],
  [['suspect-name'], undefined],
] as const)(
  'a published event with a suspect resource and ignoreWarnings %j has %j',
  async (ignoreWarnings, expected) => {
    captureWarnings();
    const rule = ordering('order:null', publish('bus'));
    const receiver = await receiverOf(rule, { ignoreWarnings }, { targets: { bus: 'bus' } });

    await receiver.send('shop', NULL_AS_TEXT);
    await receiver.drain();

    expect(receiver.published).toHaveLength(1);
    expect(receiver.outcomes.at(-1)?.warnings).toEqual(expected);
  },
);
