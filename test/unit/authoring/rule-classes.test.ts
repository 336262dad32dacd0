import { createHmac } from 'node:crypto';
import { expect, it } from 'vitest';
import { defineSources, type EventRule, type WebhookEvent } from '../../../lambda/oncehook.ts';
import { aCustomPreset } from '../../support/providers/a-custom-preset.ts';
import { createReceiver } from '../../support/receiver.ts';

const SECRET = 'a secret, long enough';

type Paid = { readonly customer: string };

const sourcesOf = (paid: EventRule<Paid>) => defineSources({ shop: { provider: aCustomPreset(), on: { paid } } });

class Locked {
  #runs = 0;
  get runs() {
    return this.#runs;
  }
  serialize({ body }: WebhookEvent<Paid>) {
    return body.customer.trim();
  }
  async handle() {
    this.#runs += 1;
  }
}

class LockedAndCalled extends Locked {
  describe(event: WebhookEvent<Paid>) {
    return `customer ${this.serialize(event)}`;
  }
}

it.each([
  ['does not call it', Locked],
  ['also calls it', LockedAndCalled],
])("parks an event whose rule's serialize method throws, if the class %s", async (_title, Rule) => {
  const rule = new Rule();
  const receiver = await createReceiver(sourcesOf(rule), { shop: [SECRET] });
  const body = '{"id":"e1","type":"paid"}';

  await receiver.send('shop', { headers: { 'x-s': createHmac('sha256', SECRET).update(body).digest('hex') }, body });

  expect([rule.runs, receiver.outcomes]).toMatchObject([0, [{ kind: 'parked' }]]);
});

it('takes the limit from a rateLimit getter that the class also reads', () => {
  class Limited {
    get rateLimit() {
      return { perSecond: 2 };
    }
    async handle() {
      return { limit: this.rateLimit.perSecond };
    }
  }

  expect(sourcesOf(new Limited()).get('shop')?.rules.get('paid')?.limit).toMatchObject({ perSecond: 2 });
});

it('refuses a rule class with a method named rateLimit', () => {
  class Throttled {
    async handle() {}
    rateLimit() {}
  }

  expect(() => sourcesOf(new Throttled())).toThrow(/rateLimit.*such as \{ perSecond: 10 \}/);
});
