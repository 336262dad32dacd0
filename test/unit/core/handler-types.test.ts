import type { QueryCommandInput } from '@aws-sdk/lib-dynamodb';
import type Stripe from 'stripe';
import { expect, expectTypeOf, it } from 'vitest';
import type { Handler, JsonValue, Work } from '../../../lambda/core/handler/handler.ts';
import type { QueryInput } from '../../../lambda/core/handler/reads.ts';
import { attempt } from '../../../lambda/testing.ts';

const wrap = <T>(work: Work, run: () => Promise<T>): Promise<T> => work.step('wrapped', run);

it("a step's result has the type of its stored form, and interface types are accepted as messages and results", async () => {
  const handler: Handler<{ address: Stripe.Address; subscription: Stripe.Subscription }> = async ({ body }, work) => {
    const row = await work.step('row', async (key) => ({ key, at: new Date(0), save: () => {} }));
    expectTypeOf(row).toEqualTypeOf<{ key: string; at: string }>();
    expectTypeOf(await wrap(work, async () => 1)).toEqualTypeOf<number>();
    expectTypeOf(await work.step('plain', async () => body.address)).toEqualTypeOf<Stripe.Address>();
    const { id } = await work.step('ship', (key) => Promise.resolve({ id: key }));
    const { at } = await work.step('dated', (key) => Promise.resolve({ key, at: new Date(0) }));
    expectTypeOf([id, at]).toEqualTypeOf<string[]>();
    const json: JsonValue = await work.step('json', async (): Promise<JsonValue> => 1);
    const subscription = await work.step('sdk', async () => body.subscription);
    expectTypeOf(subscription.items.data[0]?.price.unit_amount_decimal).toEqualTypeOf<string | null | undefined>();
    const item = await work.get({ TableName: 'accounts', Key: { id: json }, attributes: ['balance'] });
    expectTypeOf<keyof NonNullable<typeof item>>().toEqualTypeOf<'balance'>();
    expectTypeOf<QueryCommandInput>().toExtend<QueryInput>();
    work.emit('moved', body.address);
    return body.address;
  };

  const attempted = await attempt(handler, { body: JSON.parse('{"address":{},"subscription":{"items":{"data":[]}}}') });

  expect(attempted).toMatchObject({ outcome: 'committed', steps: { row: { at: '1970-01-01T00:00:00.000Z' } } });
});
