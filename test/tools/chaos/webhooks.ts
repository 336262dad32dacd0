/**
 * The proof run's sources and consumer. They wrap the test application's handlers, so that each fails as many attempts as the
 * event specifies, and one also calls an external API in a step. The consumer fails its first attempt, after requesting
 * its writes, if the message ID is marked. Another mark makes the message start a chain.
 */

import {
  defineSources,
  github,
  type Handler,
  onceConsumer,
  standardWebhooks,
  stripe,
} from '../../../lambda/oncehook.ts';
import {
  countCommits,
  countReceipt,
  credit,
  creditInvoice,
  type SlipCredited,
} from '../../support/app/lambda/handlers.ts';
import { CHILD_TOPIC, hasChain, PARENT_TOPIC } from './chains.ts';
import { hasFailingConsumer } from './failing-consumer.ts';

/** The fields that the proof run adds to every body. */
export interface DemoOptions {
  readonly demo: {
    /** The number of attempts that fail. */
    readonly failures: number;
    /** The URL that the step calls. */
    readonly outside: string;
  };
}

/** Throws after the handler has run, to prove that none of a failed attempt's writes are applied. */
const failing =
  <Body>(handler: Handler<Body>): Handler<Body & DemoOptions> =>
  async (event, work) => {
    const result = await handler(event, work);
    if (work.attempt <= event.body.demo.failures) throw new Error(`attempt ${work.attempt} fails, as planned`);
    return result;
  };

/** Calls the external API in a step, and then credits the account. */
const notifyAndCredit: Handler<SlipCredited & DemoOptions> = async (event, work) => {
  await work.step('tell', async (key) => {
    const response = await fetch(event.body.demo.outside, { method: 'POST', body: key, signal: work.signal });
    return { status: response.status };
  });
  const { account, amount } = event.body.data;
  credit(work, account, amount);
  return { account };
};

export const sources = defineSources({
  stripe: { provider: stripe(), on: { 'invoice.paid': failing(creditInvoice) } },
  github: { provider: github(), on: { push: failing(countCommits) } },
  bazaar: { provider: standardWebhooks(), on: { 'slip.credited': failing(notifyAndCredit) } },
});

export const consumer = onceConsumer<{ readonly account: string }>(async (message, work) => {
  if (hasChain(message.id)) {
    const payload = await work.step('copy', async () => message.payload);
    if (message.topic === PARENT_TOPIC) work.emit(CHILD_TOPIC, payload);
  }
  const result = await countReceipt(message, work);
  if (hasFailingConsumer(message.id) && work.attempt === 1) throw new Error('the first attempt fails, as planned');
  return result;
});
