/** "Ship, then email" in `docs/guides/api-calls.md`: its outages, and the two mistakes that the page shows. */
import { beforeEach, expect, it, onTestFinished } from 'vitest';
import {
  type Consumer,
  defineSources,
  type Handler,
  hours,
  type MessageRule,
  onceConsumer,
  standardWebhooks,
} from '../../../lambda/oncehook.ts';
import { testReceiver } from '../../../packages/local/testing.ts';
import { blocksOf } from '../../support/docs/pages.ts';
import { captureWarnings } from '../../support/flows/a-handler-receiver.ts';
import { loadModule, loadSample } from './load-sample.ts';

beforeEach(() => void captureWarnings());

async function aShop(consumer: Consumer, topic = 'shipment.requested', repairs = {}) {
  const paid: Handler<{ orderId: string }> = async ({ body: { orderId } }, work) => work.emit(topic, { orderId });
  const receiver = await testReceiver({
    sources: defineSources({ shop: { provider: standardWebhooks(), on: { paid }, repairs } }),
    consumer,
    tables: { orders: { partitionKey: 'orderId' } },
    redirectSdk: false,
  });
  onTestFinished(receiver.close);
  return { receiver, pay: (orderId: string) => receiver.send('shop', { type: 'paid', orderId }) };
}

/** An API that acts once for each idempotency key. */
function anApi() {
  const api = {
    isDown: false,
    requests: 0,
    keys: new Set<string>(),
    async call(...args: string[]): Promise<string> {
      api.requests += 1;
      if (api.isDown) throw new Error('503');
      api.keys.add(args.at(-1) ?? '');
      return `track-${args[0]}`;
    },
  };
  return api;
}

/** Takes 60 orders during 30 hours. */
async function duringOutage(of: 'carrier' | 'mail', isPaused = false) {
  const apis = { carrier: anApi(), mail: anApi() };
  const globals = { requestShipment: apis.carrier.call, sendTracking: apis.mail.call };
  const { receiver, pay } = await aShop(loadSample<Consumer>('const shipOrder', globals)['consumer'] ?? expect.fail());
  apis[of].isDown = true;
  if (isPaused) receiver.pauseTopic('tracking.requested');
  for (let order = 0; order < 60; order += 1) {
    await pay(`o${order}`);
    await receiver.advance(hours(0.5));
  }
  const recorded = () => receiver.items('orders').filter(({ tracking }) => tracking).length;
  async function recover() {
    apis[of].isDown = false;
    if (isPaused) receiver.resumeTopic('tracking.requested');
    for (const processUnconfirmed of [false, true]) {
      receiver.redrive({ processUnconfirmed });
      await receiver.drain();
    }
    return [recorded(), apis.carrier.keys.size, apis.mail.keys.size, receiver.parked];
  }
  return { ...apis, receiver, recorded, recover };
}

it('records all 60 shipments while the mail API is down', async () => {
  const { recorded, carrier, recover } = await duringOutage('mail');

  expect([recorded(), carrier.requests]).toEqual([60, 60]);
  expect(await recover()).toEqual([60, 60, 60, []]);
});

it("records all 60 shipments while the email's topic is paused, and parks nothing", async () => {
  const { recorded, mail, receiver, recover } = await duringOutage('mail', true);

  expect([recorded(), mail.requests, receiver.parked]).toEqual([60, 0, []]);
  expect(await recover()).toEqual([60, 60, 60, []]);
});

it('neither runs nor parks an email while the carrier is down', async () => {
  const { receiver, recover } = await duringOutage('carrier');

  expect([...receiver.outcomes, ...receiver.parked].filter(({ type }) => type === 'tracking.requested')).toEqual([]);
  expect(await recover()).toEqual([60, 60, 60, []]);
});

it.each([
  ['-', 0],
  ['+', 1],
])("after a shipment's response is lost, the emit on the line with %s sends %i emails", async (sign, expected) => {
  const blocks = blocksOf('docs/guides/api-calls.md').map(({ code }) => code);
  const [context = '', ...changes] = blocks.find((code) => code.includes('shipment.created'))?.split('\n') ?? [];
  const emit = changes.find((line) => line.startsWith(sign))?.slice(1);
  const source = blocks.find((code) => code.includes('const syncShipment'))?.replace(context.trim(), `$&${emit}`);
  let [shipment, emails]: [string | undefined, number] = [undefined, 0];
  const { syncShipment = expect.fail() } = loadModule<MessageRule>(source ?? '', {
    fetchStatus: async () => 'paid',
    findShipment: async () => shipment,
    isCancelled: async () => false,
    async createShipment() {
      shipment = 's1';
      throw new Error('504');
    },
  });
  const consumer = onceConsumer({ 'order.changed': syncShipment, 'shipment.created': async () => void emails++ });
  const { receiver, pay } = await aShop(consumer, 'order.changed');

  for (const _ of ['paid', 'edited']) await pay('o1').then(() => receiver.drain());

  expect([emails, receiver.parked]).toEqual([expected, []]);
});

it.each([
  ['before', 2],
  ['after', 1],
])('a step that moves into a child %s its message has finished uses %i keys', async (when, keys) => {
  const mail = anApi();
  const send = (key: string) => mail.call(key).then(() => mail.requests > 1 || Promise.reject(new Error('504')));
  let isMoved = false;
  const { receiver, pay } = await aShop(
    onceConsumer(async ({ topic }, work) =>
      isMoved && topic !== 'mail' ? work.emit('mail', {}) : void (await work.step('send', send)),
    ),
  );
  await pay('o1');
  await (when === 'before' ? receiver.advance(0) : receiver.drain());
  isMoved = true;

  await receiver.drain();

  expect(mail.keys.size).toBe(keys);
});

it("the manual's repair sends a swallowed email, and ships nothing again", async () => {
  const [carrier, mail] = [anApi(), anApi()];
  const globals = {
    requestShipment: carrier.call,
    sendTracking: (...args: string[]) => mail.call(...args).catch(() => {}),
  };
  const { consumer = expect.fail() } = loadSample<Consumer>('const shipOrder', globals);
  const sample = blocksOf('docs/operations/stop-and-discard.md').find(({ code }) => code.includes('emitTracking'));
  const { emitTracking } = loadModule(sample?.code ?? '');
  const { receiver, pay } = await aShop(consumer, 'shipment.requested', { again: { paid: emitTracking } });
  mail.isDown = true;
  await pay('o1').then(() => receiver.drain());
  mail.isDown = false;

  receiver.repair('again', 'shop');
  await receiver.drain();

  expect([carrier.requests, mail.requests, mail.keys.size, receiver.parked]).toEqual([1, 2, 1, []]);
});
