import { expect, it } from 'vitest';
import { defineSources, type EventRule, stripe, type WebhookEvent } from '../../../lambda/oncehook.ts';

const keyOf = (paid: EventRule<{ customer: string }>, body: object) =>
  defineSources({ shop: { provider: stripe(), on: { paid } } })
    .get('shop')
    ?.rules.get('paid')
    ?.serialize?.({ body } as never);

class Locked {
  serialize({ body }: WebhookEvent<{ customer: string }>) {
    return body.customer.trim();
  }
  async handle(_event: WebhookEvent<{ customer: string }>): Promise<undefined | object> {
    return undefined;
  }
}

class LockedAndCalled extends Locked {
  override async handle(event: WebhookEvent<{ customer: string }>) {
    return { key: this.serialize(event) };
  }
}

it.each([Locked, LockedAndCalled])(
  'a rule that is a class instance gets its lock key from its serialize method',
  (Rule) => {
    expect(keyOf(new Rule(), { customer: 'cus_1' })).toBe('cus_1');
  },
);

it("an error from a rule class's serialize method is rethrown, unless the class also calls that method as a helper", () => {
  expect(() => keyOf(new Locked(), {})).toThrow(TypeError);
  expect(keyOf(new LockedAndCalled(), {})).toBeUndefined();
});
