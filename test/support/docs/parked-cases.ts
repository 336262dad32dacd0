/**
 * The cases of the manual's page on parked work, which the tests follow with the CLI and in the console. Each case
 * parks work, runs the commands of the section that `dlq show` links to, and sends more of the same traffic.
 * The balance must then be right, and nothing may be parked.
 */

import { PutItemCommand } from '@aws-sdk/client-dynamodb';
import { expect, onTestFinished } from 'vitest';
import { WINDOWS_KEY, WORKER_PROTOCOL } from '../../../lambda/contract.ts';
import { days, hours, toIso } from '../../../lambda/core/time.ts';
import { createConsumeFunction } from '../../../lambda/entry/consume-function.ts';
import {
  forward,
  type Handler,
  type OrderRule,
  onceConsumer,
  Permanent,
  RetryLater,
  verbatim,
  type Work,
} from '../../../lambda/oncehook.ts';
import { afterCommit, fromPglite, postgres } from '../../../lambda/postgres.ts';
import { TABLES } from '../config.ts';
import { mail } from '../history/a-mailer.ts';
import { add, aParkingShop, credit, fieldOf, provider } from '../history/a-parking-shop.ts';
import { noise } from '../history/test-system.ts';
import { startPglite } from '../pglite.ts';
import { DEAD_LETTERS, EVENTS, MAX_ATTEMPTS } from '../receiver.ts';
import { isProbe, startRoute } from '../route-server.ts';
import { sectionLinkedIn } from './linked-advice.ts';

export type Shop = Awaited<ReturnType<typeof aParkingShop>>;

/** Runs the section's first command with this text. `evt_2` and `ID` stand for the parked work. */
type Follow = (text: string) => Promise<void>;

/** @param read Shows what is parked, and opens its section, which is the case's unless it is given. @returns the right balance. */
type Case = (shop: Shop, read: (printed?: string) => Promise<Follow>) => Promise<number>;

/** Opens a section for the parked work with this ID. @returns a function that carries out one of its commands. */
type Operator = (shop: Shop, id: string, section: string) => Promise<(words: readonly string[]) => Promise<void>>;

/** `printed` is the section's heading, and then any other names on the line of `dlq list`. */
export const CASES: {
  readonly subject: string;
  readonly printed: string;
  readonly title: string;
  readonly run: Case;
}[] = [];

let subject = '';

function group(name: string, addCases: () => void): void {
  subject = name;
  addCases();
}

const walk = (printed: string, title: string, run: Case): void => void CASES.push({ subject, printed, title, run });

export const atTerminal: Operator = async (shop) => async (words) => {
  const { code, output } = await shop.oncehook(...words);
  expect(code, output).toBe(0);
};

export async function runCase({ printed, run }: (typeof CASES)[number], operator: Operator): Promise<void> {
  const shop = await aParkingShop();

  const balance = await run(shop, (names = printed) => readAdvice(shop, names.split(' '), operator));
  await shop.wait(26);

  expect([await shop.balance(), (await shop.oncehook('dlq', 'list')).printed]).toEqual([balance, []]);
}

async function readAdvice(shop: Shop, names: readonly string[], operator: Operator): Promise<Follow> {
  const { printed: [, line = ''] = [] } = await shop.oncehook('dlq', 'list');
  const [{ eventId, id = eventId, messageId } = {}] = await shop.json('dlq list');
  const parked: string = id ?? messageId;
  for (const name of names) expect(line).toContain(name);
  const section = sectionLinkedIn((await shop.oncehook('dlq', 'show', parked)).output);
  expect(section.split('\n')[0]).toBe(`\`${names[0]}\``);
  const carryOut = await operator(shop, parked, section);
  return (text) => {
    const command = section.match(/(?<=^npx oncehook ).+/gm)?.find((each) => each.includes(text));
    const words = (command ?? expect.fail(`no command with ${text}`)).match(/(?<=')\w[^']*(?=')|[^\s']+/g) ?? [];
    const isOnly = !section.includes('--id evt_1');
    return carryOut(words.map((word) => (word === 'ID' || (isOnly && word === 'evt_2') ? parked : word)));
  };
}

const throwing =
  (error: Error): Handler =>
  () =>
    Promise.reject(error);

/** Sends a new payment, and its provider's retry. */
async function payAgain(shop: Shop, fields: object = {}): Promise<void> {
  await shop.send('evt_3', fields);
  await shop.resend('evt_3');
}

/** A case whose way out is to deploy the correct source, and to redrive. */
const fixAndRedrive =
  (park: (shop: Shop) => Promise<unknown>, fixed: Parameters<Shop['deploy']>[0] = {}): Case =>
  async (shop, read) => {
    await park(shop);
    const follow = await read();
    await shop.deploy(fixed);
    await follow('redrive');
    await shop.resend('evt_2');
    await payAgain(shop);
    return 200;
  };

/** Deploys a source, sends `evt_2` to it, and waits. */
const sendTo =
  (definition: Parameters<Shop['deploy']>[0], waitHours = 0) =>
  async (shop: Shop): Promise<void> => {
    await shop.deploy(definition);
    await shop.send('evt_2');
    await shop.wait(waitHours);
  };

const FAILING = { on: { paid: throwing(new Error('no account for cus_7')) } };

/** Leaves `evt_2` waiting for a retry, changes something, and lets the retry run. */
const whileWaiting = (change: (shop: Shop) => unknown) => async (shop: Shop) => {
  await sendTo(FAILING)(shop);
  await change(shop);
  await shop.wait(1);
};

/** Parks `evt_2` by letting the worker die in each attempt, after `before`. */
async function crash(shop: Shop, before: (work: Parameters<Handler>[1], die: () => Promise<never>) => unknown) {
  await sendTo(FAILING)(shop);
  for (let n = 0; n < MAX_ATTEMPTS; n += 1) {
    const { promise: died, resolve } = Promise.withResolvers<void>();
    const paid: Handler = async (_event, work) => void (await before(work, () => new Promise(() => resolve())));
    await shop.deploy({ on: { paid } });
    shop.clock.advance(hours(1));
    await Promise.race([died, shop.work()]);
  }
  await shop.wait(1);
}

/** An API that forgets an idempotency key after a day. Its payouts are taken from the balance. */
function aBank(shop: Shop) {
  const keys = new Map<string, number>();
  return async (key: string, amount = 100): Promise<void> => {
    if (shop.clock.now() - (keys.get(key) ?? -Infinity) < days(1)) return;
    keys.set(key, shop.clock.now());
    await shop.addByHand(-amount);
  };
}

group('failed attempts', () => {
  walk('retry-period-ended', 'the account is created', fixAndRedrive(sendTo(FAILING, 22)));

  walk('max-attempts', 'the outage ends', fixAndRedrive(sendTo({ ...FAILING, retryFor: undefined as never }, 3)));

  walk(
    'retry-later-too-long',
    'what it waits for arrives',
    fixAndRedrive(sendTo({ on: { paid: throwing(new RetryLater(600, 'no payment yet')) } }, 26)),
  );

  walk(
    'permanent',
    'the handler learns the plan',
    fixAndRedrive(sendTo({ on: { paid: throwing(new Permanent('unknown plan')) } })),
  );

  walk(
    'permanent CommitFailed',
    'the rejected write is corrected',
    fixAndRedrive(
      sendTo({
        on: {
          paid: async (_event, work) => work.write({ Put: { TableName: TABLES.accounts, Item: { id: 'cus_7' } } }),
        },
      }),
    ),
  );

  walk(
    'crashes Crashed',
    'the handler is fixed',
    fixAndRedrive((shop) => crash(shop, (_work, die) => die())),
  );

  walk('crashes', 'a step has paid, and the redrive comes two days later', async (shop, read) => {
    const pay = aBank(shop);
    await crash(shop, (work, die) => work.step('pay', (key) => pay(key).then(die)));
    const follow = await read();
    await shop.passDays(2);
    await shop.deploy({ on: { paid: (_event, work) => work.step('pay', (key) => pay(key)) } });
    await follow('redrive');
    await (await read('unconfirmed Unconfirmed'))('discard');
    await payAgain(shop);
    return -200;
  });

  walk(
    'receives',
    'the worker starts again',
    fixAndRedrive(async (shop) => {
      await shop.deploy({ process: 'queued' });
      await shop.sendSigned('ledger', { body: shop.bodyOf('evt_2') });
      for (const _receive of [1, 2]) shop.queues.receiveBatch(EVENTS, 0, { maxReceives: 1, dlq: DEAD_LETTERS });
    }),
  );

  walk('rate-limited RateLimited', 'the limit is raised', async (shop, read) => {
    const limitedTo = (perSecond: number) =>
      shop.deploy({ on: { paid: { handle: credit, rateLimit: { perSecond } } } });
    await limitedTo(1 / 86_400);
    for (const id of ['a', 'b', 'evt_2']) await shop.send(id);
    await shop.passDays(7);
    await shop.wait(1);
    const follow = await read();
    await limitedTo(10);
    await follow('redrive');
    await payAgain(shop);
    return 400;
  });

  walk('TopicPaused', 'the topic is resumed', async (shop, read) => {
    await shop.deploy({ on: { paid: mail('receipt') } });
    shop.inspection.workEnvironment = async () => ({ [WORKER_PROTOCOL.variable]: String(WORKER_PROTOCOL.version) });
    await shop.oncehook('pause', '--topic', 'receipt', '--reason', 'new mail service');
    await shop.send('evt_2', { customer: 'cus_7' });
    await shop.passDays(7);
    await shop.wait(1);
    const follow = await read();
    await follow('resume');
    await follow('redrive');
    await payAgain(shop, { customer: 'cus_7' });
    expect(shop.api.sent).toEqual(['ledger#evt_2#1', 'ledger#evt_3#1']);
    return 0;
  });

  walk(
    'operator',
    'the event may run after all',
    fixAndRedrive(whileWaiting((shop) => shop.oncehook('events', 'park', 'evt_2', '--reason', 'fraud check'))),
  );
});

/** Stores the event's amount as the balance. */
const store: Handler = async (event, work) =>
  work.write({ Put: { TableName: TABLES.accounts, Item: { accountId: 'cus_7', balance: fieldOf(event, 'amount') } } });

const orderedBy = (sequence: OrderRule['sequence']) => ({
  handle: store,
  order: { resource: () => 'cus_7', sequence },
});

group('order', () => {
  for (const [title, first, second, command] of [
    ['the parked event is the newer', 1, 2, '--process-ambiguous'],
    ['the parked event is the older', 2, 1, 'discard'],
  ] as const) {
    walk('OrderTie', title, async (shop, read) => {
      const at = Math.floor(shop.clock.now() / 1000);
      const edit = (id: string, amount: number, inSecond = at) =>
        shop.send(id, { amount, at: inSecond, ms: inSecond * 1000 + amount });
      await shop.deploy({ on: { paid: orderedBy((event) => fieldOf(event, 'at')) } });
      await edit('evt_1', first);
      await edit('evt_2', second);
      await (await read())(command);
      expect(await shop.balance()).toBe(2);
      await shop.deploy({ on: { paid: orderedBy((event) => fieldOf(event, 'ms')) } });
      await edit('evt_4', 4, at + 5);
      await edit('evt_3', 3, at + 5);
      return 4;
    });
  }

  walk('MixedUnits', 'every rule returns milliseconds', async (shop, read) => {
    const inUnit = (factor: number) => orderedBy((event) => fieldOf(event, 'at') * factor);
    await shop.deploy({ on: { paid: inUnit(1000), voided: inUnit(1) } });
    await shop.send('evt_1', { amount: 1 });
    await shop.send('evt_2', { amount: 2, type: 'voided' });
    const follow = await read();
    await shop.deploy({ on: { paid: inUnit(1000), voided: inUnit(1000) } });
    await follow('redrive');
    expect(await shop.balance()).toBe(2);
    await shop.send('evt_3', { amount: 3 });
    await shop.send('evt_4', { amount: 4, type: 'voided' });
    return 4;
  });
});

/** A source that credits each payment once under a name. */
const naming = (nameOf: (order: string, work: Parameters<Handler>[1]) => string, options = {}) => {
  const paid: Handler = async (event, work) => {
    work.alsoOnce(nameOf(fieldOf(event, 'order'), work), { amount: fieldOf(event, 'amount') }, options);
    await credit(event, work);
  };
  return { on: { paid } };
};

const byOrder = (order: string): string => `paid:${order}`;

group('names', () => {
  walk('LateTwin', 'the name stands for one change forever', async (shop, read) => {
    await shop.deploy(naming(byOrder));
    await shop.send('evt_1', { order: '1001' });
    await shop.passDays(15);
    await shop.send('evt_2', { order: '1001' });
    const follow = await read();
    await shop.deploy(naming(byOrder, { forever: true }));
    await follow('redrive');
    await shop.passDays(15);
    await payAgain(shop, { order: '1001' });
    return 100;
  });

  walk('LateTwin', 'each renewal gets its own name', async (shop, read) => {
    await shop.deploy(naming(() => 'renewal:sub_1'));
    await shop.send('evt_1', { order: 'in_1' });
    await shop.passDays(30);
    await shop.send('evt_2', { order: 'in_2' });
    const follow = await read();
    await shop.deploy(naming((invoice) => (invoice === 'in_1' ? 'renewal:sub_1' : `renewal:sub_1:${invoice}`)));
    await follow('redrive');
    await shop.send('twin', { order: 'in_2' });
    await shop.passDays(30);
    await payAgain(shop, { order: 'in_3' });
    return 300;
  });

  walk('TwinMismatch', 'one payment was reported twice', async (shop, read) => {
    await shop.deploy(naming(byOrder));
    await shop.send('evt_1', { order: '1001', amount: 4900 });
    await shop.send('evt_2', { order: '1001', amount: 7000 });
    const follow = await read();
    await follow('evt_1 --body');
    await follow('evt_2 --body');
    await shop.addByHand(2100);
    await follow('discard');
    await payAgain(shop, { order: '1002' });
    return 7100;
  });

  walk('TwinMismatch "null"', 'the text is real', async (shop, read) => {
    await shop.deploy(naming(byOrder));
    for (const id of ['evt_1', 'evt_2']) await shop.send(id, { order: 'null' });
    await (await read())('discard');
    await shop.deploy(naming((order, work) => byOrder(verbatim(work, order))));
    await payAgain(shop, { order: 'null' });
    return 100;
  });

  walk('TwinMismatch "null"', 'a value is missing', async (shop, read) => {
    await shop.deploy(naming(() => `paid:${null}`));
    await shop.send('evt_1', { order: '1001', nickname: 'null' });
    await shop.send('evt_2', { order: '1002', nickname: 'null' });
    await read();
    const { paid } = naming(byOrder).on;
    await shop.deploy({
      on: { paid: async (event, work) => (fieldOf(event, 'order') === '1001' ? undefined : paid(event, work)) },
    });
    await shop.oncehook('dlq', 'redrive', '--id', 'evt_2');
    for (const order of ['1001', '1002', '1003']) await shop.send(`late_${order}`, { order, nickname: 'null' });
    return 300;
  });

  walk('TwinForgotten', 'the change is missing', async (shop, read) => {
    await shop.deploy({ on: { paid: throwing(new Permanent('unknown plan')) } });
    await shop.send('evt_2', { order: '1001' });
    await shop.passDays(30);
    await shop.deploy(naming(byOrder));
    await shop.oncehook('dlq', 'redrive', '--all');
    await (await read())('--process-expired');
    await payAgain(shop, { order: '1001' });
    return 100;
  });
});

/** Parks a batch whose second entry has its ID in another field, after its first entry was applied. */
async function parkBatch(shop: Shop): Promise<() => Promise<void>> {
  const deploy = (id: readonly string[]) => shop.deploy({ provider: provider({ batch: '$', type: id as never }) });
  await deploy(['$.type']);
  await shop.post(`[${shop.bodyOf('evt_1')},${shop.bodyOf('evt_2', { type: undefined, kind: 'paid' })}]`);
  return () => deploy(['$.type', '$.kind']);
}

const sendBatch = (shop: Shop) =>
  shop.post(`[${shop.bodyOf('evt_3')},${shop.bodyOf('evt_4', { type: undefined, kind: 'paid' })}]`);

group('sources and rules', () => {
  walk('MissingId', 'its location is added', async (shop, read) => {
    const refund = (id: string) => shop.send(id, { id: undefined, event_id: id });
    await shop.deploy();
    await refund('evt_2');
    const follow = await read();
    await shop.deploy({ provider: provider({ id: ['$.id', '$.event_id'] }) });
    await follow('redrive');
    await shop.resend('evt_2');
    await refund('evt_3');
    return 200;
  });

  walk('delivery', 'the source learns to read the entry', async (shop, read) => {
    const fix = await parkBatch(shop);
    const follow = await read();
    await fix();
    await follow('redrive');
    await sendBatch(shop);
    return 400;
  });

  walk('ExpiredBatch', 'one entry was applied, and the other was not', async (shop, read) => {
    const fix = await parkBatch(shop);
    await shop.passDays(20);
    await fix();
    for (const _twice of [1, 2]) await shop.oncehook('dlq', 'redrive', '--all', '--process-expired');
    const follow = await read();
    await follow('discard');
    await follow('redrive');
    await sendBatch(shop);
    return 400;
  });

  walk(
    'no-handler',
    'the handler is added',
    fixAndRedrive(sendTo({ on: { voided: credit }, unhandled: 'park' }), { on: { paid: credit, voided: credit } }),
  );

  walk(
    'RemovedKey',
    'the rule was lost by mistake',
    fixAndRedrive((shop) => shop.deploy().then(() => sendTo({ on: { voided: credit } })(shop))),
  );

  walk('RemovedKey', 'another key handles the change', async (shop, read) => {
    const sendBoth = (id: string) => shop.send(`${id}_settled`, { type: 'settled' }).then(() => shop.send(id));
    await shop.deploy();
    await shop.deploy({ on: { settled: credit } });
    await sendBoth('evt_2');
    const follow = await read();
    await shop.deploy({ on: { settled: credit, paid: async () => {} } });
    await follow('discard');
    await sendBoth('evt_3');
    return 200;
  });

  walk('MisspelledKey', 'the key is corrected', fixAndRedrive(sendTo({ on: { Paid: credit } })));

  walk('MissingType', 'the provider resends the event', async (shop, read) => {
    await sendTo({ provider: provider({ type: '$.kind', defaultType: 'event' }) })(shop);
    const follow = await read();
    await shop.deploy();
    await shop.resend('evt_2');
    await follow('discard');
    await payAgain(shop);
    return 200;
  });

  walk('unknown-source', 'the source is restored', fixAndRedrive(whileWaiting((shop) => shop.removeSource('ledger'))));

  walk(
    'TenantMismatch',
    'findTenant is removed again',
    fixAndRedrive(whileWaiting((shop) => shop.deploy({ findTenant: (id) => ({ id, secrets: 'secret' }) }))),
  );

  walk(
    'malformed',
    'the earlier preset is restored',
    fixAndRedrive(whileWaiting((shop) => shop.deploy({ provider: provider({ batch: '$.events' }) }))),
  );

  walk('unreadable', 'a foreign message is discarded', async (shop, read) => {
    await shop.deploy();
    shop.queues.put(DEAD_LETTERS, shop.bodyOf('evt_2'));
    const follow = await read();
    await follow('show');
    await shop.resend('evt_2');
    await follow('discard');
    await payAgain(shop);
    return 200;
  });

  for (const history of [true, false]) {
    walk('body-gone', history ? 'history has the body' : 'the provider resends the event', async (shop, read) => {
      const large = { padding: noise(1_500_000) };
      await shop.deploy({ ...FAILING, history });
      await shop.send('evt_2', large);
      for (const key of shop.stored.keys()) if (!key.includes('-')) shop.stored.delete(key);
      await shop.deploy({ history });
      await shop.wait(1);
      const follow = await read();
      await follow('redrive');
      expect(shop.parked()).toHaveLength(history ? 0 : 1);
      if (!history) await shop.resend('evt_2');
      await shop.send('evt_3', large);
      return 200;
    });
  }
});

group('old and doubtful events', () => {
  const daysAgo = (shop: Shop, count: number) => ({ at: Math.floor((shop.clock.now() - days(count)) / 1000) });

  walk('expired', 'it was applied before', async (shop, read) => {
    await sendTo({})(shop);
    await shop.passDays(30);
    await shop.resend('evt_2');
    await (await read())('discard');
    await payAgain(shop);
    return 200;
  });

  walk('expired', 'it was never applied', async (shop, read) => {
    await shop.deploy();
    await shop.send('evt_2', daysAgo(shop, 30));
    await (await read())('--process-expired');
    await shop.resend('evt_2');
    await payAgain(shop);
    return 200;
  });

  walk('EarlierWindow', 'it was never applied', async (shop, read) => {
    const Item = { id: { S: WINDOWS_KEY }, until3: { N: String(shop.clock.now() - days(1)) } };
    await shop.stage.client.send(new PutItemCommand({ TableName: TABLES.inbox, Item }));
    await shop.deploy();
    await shop.send('evt_2', daysAgo(shop, 5));
    await (await read())('--process-expired');
    await shop.resend('evt_2');
    await payAgain(shop);
    return 200;
  });

  for (const [way, command, balance] of [
    ['the reason still holds', 'discard', 100],
    ['the discard was a mistake', 'redrive', 200],
  ] as const)
    walk('Discarded operator', way, async (shop, read) => {
      await sendTo({ on: { paid: throwing(new Permanent('unknown plan')) } })(shop);
      await shop.oncehook('dlq', 'discard', '--id', 'evt_2', '--reason', 'fraud');
      await shop.deploy();
      await shop.resend('evt_2');
      await (await read())(command);
      await payAgain(shop);
      return balance;
    });

  walk('BeforeCutover', 'the old endpoint missed it', async (shop, read) => {
    await shop.deploy({ parkBefore: toIso(shop.clock.now()) });
    await shop.send('evt_2', daysAgo(shop, 1));
    await (await read())('--process-expired');
    await shop.resend('evt_2');
    await payAgain(shop);
    return 200;
  });

  walk('ambiguous-id AmbiguousId', "the sender's retries change the body", async (shop, read) => {
    const sendTwice = (id: string) => shop.send(id).then(() => shop.send(id, { attempt: 2 }));
    await shop.deploy();
    await sendTwice('evt_2');
    await (await read())('discard');
    await shop.deploy({ provider: provider({ uniqueIds: true }) });
    await sendTwice('evt_3');
    return 200;
  });

  walk('ambiguous-id AmbiguousId', 'it is another event', async (shop, read) => {
    await sendTo({})(shop);
    await shop.send('evt_2', { amount: 50 });
    await (await read())('--process-ambiguous');
    await shop.resend('evt_2');
    await payAgain(shop);
    return 250;
  });
});

group('outbox messages', () => {
  walk('retry-period-ended', "the same command takes a message's ID", async (shop, read) => {
    await shop.deploy({ on: { paid: mail('receipt') } });
    shop.api.fail();
    await shop.send('evt_2', { customer: 'cus_7' });
    await shop.wait(22);
    const follow = await read();
    shop.api.recover();
    await follow('redrive');
    await payAgain(shop, { customer: 'cus_7' });
    expect(shop.api.sent).toEqual(['ledger#evt_2#1', 'ledger#evt_3#1']);
    return 0;
  });

  /** Deploys a chain whose first stage adds 100, and whose second adds 1 after running `more`. */
  function deployChain(shop: Shop, more: (work: Work, order: string) => unknown): Promise<void> {
    const consumer = onceConsumer<{ order: string }>(async ({ topic, payload: { order } }, work) => {
      if (topic === 'mail') await more(work, order);
      else work.alsoOnce(`order:${order}`);
      add(work, topic === 'mail' ? 1 : 100);
      if (topic === 'ship') work.emit('mail', { order });
    });
    shop.deployConsumer({
      onceConsumer,
      createConsumeFunction: (settings, parts) => createConsumeFunction(settings, { ...parts, consumer }),
    });
    return shop.deploy({ on: { paid: async (event, work) => work.emit('ship', { order: fieldOf(event, 'order') }) } });
  }

  walk('NameOfChain', 'the later stage gets its own name', async (shop, read) => {
    await deployChain(shop, (work, order) => work.alsoOnce(`order:${order}`));
    await shop.send('evt_2', { order: '1001' }).then(shop.settle);
    const follow = await read();
    await deployChain(shop, (work, order) => work.alsoOnce(`tracking:${order}`));
    await follow('redrive');
    await shop.send('twin', { order: '1001' });
    await payAgain(shop, { order: '1002' });
    return 202;
  });

  walk('ChainLoop', 'the emit is removed, and the step before it is not repeated', async (shop, read) => {
    const charge = (work: Work) => work.step('fee', async () => void (await shop.addByHand(-10)));
    await deployChain(shop, (work, order) => charge(work).then(() => work.emit('ship', { order })));
    await shop.send('evt_2', { order: '1001' }).then(shop.settle);
    const follow = await read();
    await deployChain(shop, charge);
    await follow('redrive');
    await payAgain(shop, { order: '1002' });
    return 182;
  });
});

group('steps', () => {
  for (const hasActed of [true, false]) {
    walk('unconfirmed Unconfirmed', `an old call has ${hasActed ? '' : 'not '}acted`, async (shop, read) => {
      const pay = aBank(shop);
      const paying = (call: (key: string) => Promise<void>) =>
        shop.deploy({ on: { paid: (_event, work) => work.step('pay', call) } });
      await paying(async (key) => {
        if (hasActed) await pay(key);
        throw new Error('timed out');
      });
      await shop.send('evt_2');
      await shop.passDays(2);
      await paying((key) => pay(key));
      await shop.wait(1);
      await (await read())(hasActed ? 'discard' : '--process-unconfirmed');
      await shop.resend('evt_2');
      if (hasActed) await (await read('Discarded'))('discard');
      await payAgain(shop);
      return -200;
    });

    walk('FailedCall', `${hasActed ? 'part of the step' : 'nothing'} has acted`, async (shop, read) => {
      const paying = (statusCode?: number, doneId?: string) => {
        const paid: Handler = async ({ id }, work) => {
          const call = async () => {
            if (statusCode === undefined || hasActed) await shop.addByHand(-100);
            return statusCode === undefined
              ? { id: 'em_8' }
              : { data: null, error: { statusCode, message: 'revoked' } };
          };
          const alreadyDone = async () => (id === doneId ? { id: 'em_7' } : undefined);
          await work.step('pay', call, doneId === undefined ? {} : { alreadyDone });
        };
        return shop.deploy({ on: { paid } });
      };
      await paying(401);
      await shop.send('evt_2');
      const follow = await read();
      await paying(undefined, hasActed ? 'evt_2' : undefined);
      await follow('redrive');
      await paying();
      await shop.resend('evt_2');
      await payAgain(shop);
      return -200;
    });

    walk('stale-read StaleRead', `the step had ${hasActed ? 'an' : 'no'} effect`, async (shop, read) => {
      const payouts: number[] = [];
      const paid: Handler = async ({ id }, work) => {
        const item = { TableName: TABLES.accounts, Key: { accountId: 'cus_7' } };
        const amount = Number((await work.get({ ...item, attributes: ['balance'] }))?.['balance']);
        await work.step('pay', async () => {
          const isFirst = id === 'evt_2' && amount === 100;
          if (isFirst) await shop.addByHand(30);
          if (hasActed || !isFirst) payouts.push(amount);
        });
        add(work, -amount);
      };
      await shop.addByHand(100);
      await sendTo({ on: { paid } }, 1)(shop);
      const follow = await read();
      if (hasActed) await shop.addByHand(-100);
      for (const command of hasActed ? ['discard'] : ['clear', 'redrive']) await follow(command);
      await shop.resend('evt_2');
      if (hasActed) await (await read('Discarded'))('discard');
      await shop.addByHand(5);
      await payAgain(shop);
      expect(payouts).toEqual(hasActed ? [100, 35] : [130, 5]);
      return 0;
    });
  }
});

/** Deploys a rule that forwards to a route which credits each event once, unless `app.fault` responds in its place. */
async function forwardToApp(shop: Shop) {
  const applied = new Set<string>();
  let hasFailed = false;
  const app: { fault?: 'sign-in' | 'sign-in-after-probe' | 'unwrapped' | 'lost-response' | 'down' | undefined } = {};
  const route = await startRoute(async (response, _count, request) => {
    const mark = (word: string) => response.writeHead(200, { 'oncehook-route': `v1 ${word}` }).end();
    if (app.fault !== undefined && hasFailed) return response.writeHead(502).end();
    if (app.fault !== 'sign-in' && isProbe(request)) return mark('ready');
    if (app.fault?.startsWith('sign-in')) return response.end('<h1>Sign in</h1>');
    const { id, amount } = JSON.parse(request.body.toString());
    if (app.fault === 'unwrapped') return shop.addByHand(amount).then(() => response.end());
    const isNew = !applied.has(id);
    hasFailed = app.fault !== undefined;
    if (isNew && app.fault !== 'down') await shop.addByHand(applied.add(id) && amount);
    return app.fault === undefined ? mark(isNew ? 'applied' : 'already-applied') : response.writeHead(502).end();
  });
  onTestFinished(route.close);
  const source = { on: { paid: forward(route.url, { secret: 'app', exactlyOnce: true }) } };
  await shop.deploy(source);
  return Object.assign(app, { source });
}

group('forwarded events', () => {
  for (const [printed, fault, command] of [
    ['not-sent', 'sign-in', 'redrive'],
    ['unconfirmed Unconfirmed', 'sign-in-after-probe', '--process-unconfirmed'],
    ['possibly-applied PossiblyApplied', 'lost-response', 'redrive'],
  ] as const) {
    walk(printed, `the route recovers from ${fault}`, async (shop, read) => {
      const app = await forwardToApp(shop);
      app.fault = fault;
      await shop.send('evt_2');
      await shop.wait(26);
      const follow = await read();
      app.fault = undefined;
      await follow(command);
      await shop.resend('evt_2');
      await payAgain(shop);
      return 200;
    });
  }

  walk('unconfirmed', 'an unwrapped route has applied it, and the provider resends it', async (shop, read) => {
    const app = await forwardToApp(shop);
    app.fault = 'unwrapped';
    await shop.send('evt_2');
    app.fault = undefined;
    await (await read())('discard');
    await shop.resend('evt_2');
    expect(await shop.balance()).toBe(100);
    await (await read('Discarded'))('discard');
    await payAgain(shop);
    return 200;
  });

  walk('possibly-applied', 'a replaced rule has applied it, and the provider resends it', async (shop, read) => {
    const app = await forwardToApp(shop);
    app.fault = 'lost-response';
    await shop.send('evt_2');
    await shop.deploy();
    await shop.wait(1);
    await (await read())('discard');
    await shop.resend('evt_2');
    expect(await shop.balance()).toBe(100);
    await (await read('Discarded'))('discard');
    await payAgain(shop);
    return 200;
  });

  for (const isRestored of [true, false]) {
    walk('possibly-applied', `a replaced rule is ${isRestored ? '' : 'not '}restored`, async (shop, read) => {
      const app = await forwardToApp(shop);
      app.fault = isRestored ? 'lost-response' : 'down';
      await shop.send('evt_2');
      await shop.deploy();
      await shop.wait(1);
      const follow = await read();
      app.fault = undefined;
      await (isRestored ? shop.deploy(app.source) : follow('clear'));
      await follow('redrive');
      await shop.deploy();
      await shop.resend('evt_2');
      await payAgain(shop);
      return 200;
    });
  }

  walk('possibly-applied', "the route's record may have expired", async (shop, read) => {
    const app = await forwardToApp(shop);
    app.fault = 'down';
    await shop.send('evt_2');
    await shop.wait(26);
    await shop.passDays(35);
    app.fault = undefined;
    await (await read())('redrive');
    const follow = await read();
    await follow('clear');
    await follow('redrive');
    await payAgain(shop);
    return 200;
  });
});

group('SQL handlers', () => {
  walk('RetryWroteNothing', 'the marker is set after the commit', async (shop, read) => {
    const pglite = await startPglite();
    onTestFinished(() => pglite.close());
    await pglite.exec('create table payments (id text)');
    const db = postgres(() => fromPglite(pglite));
    await db.override(fromPglite(pglite));
    const redis = new Set<string>();
    const marking = (when: 'before' | 'after') => {
      const paid = db.handler(async ({ id }, work) => {
        if (redis.has(id)) return;
        if (when === 'before') redis.add(id);
        else await afterCommit(() => redis.add(id));
        await work.tx.query('insert into payments values ($1)', [id]);
        if (when === 'before') throw new Error('the mail service is down');
      });
      return shop.deploy({ on: { paid } });
    };
    await marking('before');
    await shop.send('evt_2');
    await shop.wait(1);
    const follow = await read();
    await marking('after');
    redis.delete('evt_2');
    await follow('redrive');
    await payAgain(shop);
    expect((await pglite.query('select id from payments')).rows).toEqual([{ id: 'evt_2' }, { id: 'evt_3' }]);
    return 0;
  });
});

group('repairs', () => {
  const REPAIR = ['events', 'repair', 'tenfold-credit'];
  const takeBack: Handler = async (_event, work) => add(work, -900);
  const repairing = (shop: Shop, paid: Handler) => shop.deploy({ repairs: { 'tenfold-credit': { paid } } });

  /** A release has credited `evt_1` and `evt_2` tenfold, and the repair of `evt_2` has failed with this error. */
  async function failRepair(shop: Shop, error: Error): Promise<void> {
    await shop.deploy({ on: { paid: async (_event, work) => add(work, 1000) } });
    for (const id of ['evt_1', 'evt_2']) await shop.send(id);
    await repairing(shop, takeBack);
    await shop.oncehook(...REPAIR, 'evt_1');
    await repairing(shop, throwing(error));
    await shop.oncehook(...REPAIR, 'evt_2');
    await repairing(shop, takeBack);
  }

  walk('stopped RepairStopped', 'the repair is right', async (shop, read) => {
    await failRepair(shop, new Error('down'));
    await shop.oncehook(...REPAIR, '--stop');
    await shop.wait(1);
    const follow = await read();
    await follow('--resume');
    await follow('redrive');
    await shop.oncehook(...REPAIR, 'evt_2');
    return 200;
  });

  walk('replaced ApplicationReplaced', 'the data is corrected by hand', async (shop, read) => {
    await failRepair(shop, new Permanent('unknown plan'));
    await shop.oncehook('events', 'replay', 'evt_2', '--reason', 'again');
    await shop.oncehook('dlq', 'redrive', '--all');
    const follow = await read();
    await shop.addByHand(-900 - 100);
    await follow('discard');
    await shop.resend('evt_2');
    await payAgain(shop);
    return 300;
  });

  walk('EventRowExpired', 'the data still has the mistake', async (shop, read) => {
    await failRepair(shop, new Permanent('unknown plan'));
    await shop.passDays(21);
    await shop.oncehook('dlq', 'redrive', '--all');
    await (await read())('--process-expired');
    await payAgain(shop);
    return 300;
  });
});
