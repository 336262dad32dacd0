/** The checks that deliver events and compare balances. */
import { ensure } from '../checklist.ts';
import { MAX_REQUESTS, newEvent, newSecret } from '../provider.ts';
import type { Receiver } from '../receiver.ts';

const EVENTS = 20;
const COPIES = 3;

export async function checkWrongSignature({ provider, url, read }: Receiver): Promise<string> {
  const outcome = await provider.deliver(url('forged'), newEvent('credit', 'forged'), newSecret());
  ensure(outcome === 'unauthenticated', `A delivery with a wrong signature had the outcome ${outcome}.`);
  ensure((await read('forged')) === undefined, 'A delivery with a wrong signature was applied.');
  return 'It was rejected, and not applied.';
}

export async function checkDuplicates({ provider, url, accept, expectBalance }: Receiver): Promise<string> {
  const events = Array.from({ length: EVENTS }, (_, n) => newEvent('credit', 'hot', 100 + n));
  const total = events.reduce((sum, { amount }) => sum + amount, 0);
  // The copies of an event are adjacent, so that they race.
  const copies = events.flatMap((event) => Array.from({ length: COPIES }, () => event));
  await Promise.all(copies.map((event) => accept(url('inline'), event)));
  await expectBalance('hot', total);

  for (const event of events) {
    const outcome = await provider.deliver(url('inline'), event);
    ensure(outcome === 'duplicate', `A copy of an applied event had the outcome ${outcome}.`);
  }
  await expectBalance('hot', total);
  return `${EVENTS} events for one item were each delivered ${COPIES + 1} times, up to ${MAX_REQUESTS} at once. The balance is exact.`;
}

/** The handler adds to the balance in every attempt, and its first attempt never returns. */
export async function checkCrash({ url, accept, expectBalance }: Receiver, type: 'kill' | 'timeout'): Promise<string> {
  const event = newEvent(type, type);
  await accept(url('inline'), event);
  const attempt = Number((await expectBalance(event.account, event.amount))['committedBy']);
  ensure(attempt > 1, 'The first attempt committed, although Lambda should have ended it.');
  return `Attempt ${attempt} applied the event once.`;
}

/**
 * The first attempt waits in a step until Lambda ends it. It counts as a failure only if its note reached DynamoDB in time,
 * and otherwise as a crash.
 */
export async function checkHang({ url, accept, read, expectBalance }: Receiver): Promise<string> {
  const event = newEvent('hang', 'hang');
  await accept(url('inline'), event);
  await expectBalance(event.account, event.amount);
  const row = await read(`inline#${event.id}`, 'InboxTableName');
  ensure(Number(row?.['failures']) > 0, 'The attempt counted as a crash, so its note was not written in time.');
  return 'The attempt noted its timeout before Lambda ended it, and a retry applied the event once.';
}

export async function checkConsumer({ url, accept, expectBalance }: Receiver): Promise<string> {
  const event = newEvent('emit', 'consumed');
  await Promise.all([accept(url('queued'), event), accept(url('queued'), event)]);
  await expectBalance(event.account, event.amount);
  return 'A queued event that was delivered twice emitted a message, which was applied once.';
}

/** The consumer's commit writes its child to the outbox table, which needs a permission of its own. */
export async function checkChain({ url, accept, expectBalance }: Receiver): Promise<string> {
  const event = newEvent('chain', 'chained');
  await accept(url('queued'), event);
  await expectBalance(event.account, 2 * event.amount);
  return 'A consumer emitted a message of its own, and both messages were applied once.';
}

/** The message's row shows that the consumer has received it, so an unchanged balance is not merely a slow queue. */
export async function checkPausedTopic({
  project,
  waits,
  url,
  accept,
  read,
  expectBalance,
}: Receiver): Promise<string> {
  const event = newEvent('emit', 'paused');
  try {
    await project.cli('pause --topic credit --reason verification --by verify-aws');
    await accept(url('queued'), event);
    const isApplied = async (): Promise<boolean> => (await read(event.account)) !== undefined;
    await waits.forEffect(async () => {
      const isWaiting = (await project.cli(`events show queued ${event.id}`)).includes('its topic was paused');
      ensure(isWaiting || (await isApplied()), 'The message of the paused topic did not reach the consumer.');
    });
    await waits.sleep(waits.holdMs);
    ensure(!(await isApplied()), 'A message was applied although its topic was paused.');
  } finally {
    await project.cli('resume --topic credit');
  }
  await expectBalance(event.account, event.amount);
  return 'The consumer received a message of a paused topic, and ran it only after `resume --topic`.';
}

export async function checkTenant({ provider, url, accept, write, expectBalance }: Receiver): Promise<string> {
  const secrets = { acme: newSecret(), globex: newSecret() };
  const event = newEvent('credit', 'sales');
  for (const [name, secret] of Object.entries(secrets)) {
    await write({ id: `tenant:${name}`, secret });
    await accept(`${url('shops')}/${name}`, event, secret);
    await expectBalance(`${name}:${event.account}`, event.amount);
  }
  const outcome = await provider.deliver(`${url('shops')}/globex`, newEvent('credit', 'sales'), secrets.acme);
  ensure(outcome === 'unauthenticated', `A delivery with another tenant's secret had the outcome ${outcome}.`);
  return "One event ID was applied once for each of two tenants. Another tenant's secret was rejected.";
}

/** Finds a copy that waited in a queue, and was applied after its check had passed. */
export async function checkFinalBalances({ balances, expectBalance }: Receiver): Promise<string> {
  ensure(balances.size > 0, 'No earlier check confirmed a balance.');
  for (const [account, balance] of balances) await expectBalance(account, balance);
  return `All ${balances.size} balances are still exact.`;
}
