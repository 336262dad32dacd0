import { describe, expect, it } from 'vitest';
import { MAX_ERROR_CHARACTERS } from '../../../lambda/core/failure.ts';
import { defineSources, github, type Handler, hmac, stripe } from '../../../lambda/oncehook.ts';
import { anOperatorOfADeployment } from '../../support/cli/a-deployment.ts';
import { postTo } from '../../support/cli/an-operator.ts';
import { shopPreset } from '../../support/flows/a-receiver.ts';
import { createTestSystem } from '../../support/history/test-system.ts';

const REFUND = 'refunds/create';

/** A system whose first release has handled refunds. `release` deploys other keys to new instances. */
async function aShop(options: { isOff?: boolean; process?: 'queued'; batch?: '$' } = {}) {
  const h = await createTestSystem(options);
  const applied: string[] = [];
  const apply: Handler<unknown> = async ({ id }, work) => {
    applied.push(id);
    work.emit('applied', { id });
  };
  async function release(keys: readonly string[], more: object = {}): Promise<void> {
    const on = { ...Object.fromEntries(keys.map((key) => [key, apply])), ...more };
    const provider = shopPreset(options.batch === undefined ? {} : { batch: options.batch });
    h.deploySources(defineSources({ shop: { provider, on, process: options.process ?? 'inline' } }));
    await h.makeReady();
  }
  await release(['paid', REFUND]);
  async function receive(id: string, type = REFUND): Promise<void> {
    await h.deliver(id, type);
    await h.workAll();
  }
  return { ...h, applied, release, receive };
}

describe.each([{}, { isOff: true }, { process: 'queued' }] as const)(
  'an event whose key was removed, with %o',
  (options) => {
    it('is parked, and is applied once after the rule is restored', async () => {
      const h = await aShop(options);
      await h.release(['paid']);
      await h.receive('r1');
      await h.receive('p1', 'paid');
      await h.receive('o1', 'never/handled');

      const lastError = { name: 'RemovedKey', message: expect.stringMatching(/^if another key .*"refunds\/create"/) };
      expect(h.parked()).toMatchObject([{ eventId: 'r1', parked: { reason: 'no-handler', lastError } }]);

      await h.release(['paid', REFUND]);
      expect((await h.run('dlq redrive --all --yes')).code).toBe(0);
      await h.workAll();
      for (const id of ['r1', 'r2']) await h.receive(id);

      expect([h.applied, h.parked()]).toEqual([['p1', 'r1', 'r2'], []]);
    });
  },
);

describe('a removed key', () => {
  it('still parks events after further releases', async () => {
    const h = await aShop();
    await h.release(['paid']);
    await h.release(['paid', 'shipped']);

    await h.receive('r1');

    expect(h.parked()).toMatchObject([{ eventId: 'r1' }]);
  });

  it('parks its entries in a batch that the worker splits', async () => {
    const h = await aShop({ batch: '$', process: 'queued' });
    await h.release(['paid']);
    const others = Array.from({ length: 100 }, (_, n) => ({ id: `o${n}`, type: 'never/handled' }));

    await h.sendSigned('shop', { body: JSON.stringify([...others, { id: 'r1', type: REFUND }]) });
    await h.workAll();

    expect(h.parked()).toMatchObject([{ eventId: 'r1', parked: { lastError: { name: 'RemovedKey' } } }]);
  });

  it('applies a change once if another key now handles it, and the parked event is discarded', async () => {
    const h = await aShop();
    await h.release(['paid', 'refund.made']);
    await h.receive('old-form');
    await h.receive('new-form', 'refund.made');

    expect((await h.run('dlq discard --id old-form --reason replaced --yes')).code).toBe(0);
    await h.receive('next', 'refund.made');

    expect([h.applied, (await h.json('dlq list')).length]).toEqual([['new-form', 'next'], 0]);
  });

  it('parks nothing more once its type has an empty handler, while other removed keys still do', async () => {
    const h = await aShop();
    await h.release(['shipped']);
    await h.receive('r1');

    await h.release(['shipped'], { [REFUND]: async () => {} });
    await h.run('dlq redrive --all --yes');
    await h.receive('r2');
    await h.receive('p1', 'paid');

    expect([h.applied, h.parked().map(({ eventId }) => eventId)]).toEqual([[], ['p1']]);
  });

  it('does not affect another source', async () => {
    const h = await aShop();
    await h.release(['paid']);

    await h.deliver('r1', REFUND, {}, 'queued');

    expect(h.outcomes).toEqual([{ kind: 'ignored' }]);
  });

  it('keeps the whole advice in the error, however long it is', async () => {
    const [h, long] = [await aShop(), 'a'.repeat(120)];
    await h.release([long]);
    await h.release(['paid']);

    await h.receive('e1', long);

    const { message = '' } = h.parked()[0]?.parked?.lastError ?? {};
    expect([message.length <= MAX_ERROR_CHARACTERS, message]).toEqual([true, expect.stringMatching(/and redrive$/)]);
  });
});

it.each([
  ['ignored', stripe(), '*', 'invoice.paid', 'invoice.voided'],
  ['ignored', stripe(), 'invoice.*', 'invoice.paid', 'invoice.voided'],
  ['ignored', stripe(), 'customer.*', 'customer.subscription.*', 'customer.created'],
  ['ignored', stripe(), 'v2.*', 'invoice.paid', 'v2.core.event_destination.ping'],
  ['ignored', github(), 'issues', 'issues.opened', 'issues.closed'],
  ['queued', stripe(), 'invoice.*', 'charge.refunded', 'invoice.voided'],
  ['queued', stripe(), 'invoice.paid', 'invoice.paid.late', 'invoice.paid'],
  ['queued', github(), 'issues', 'issues_digest', 'issues.closed'],
  ['queued', github(), 'issues.closed', 'issues.opened', 'issues.closed'],
])('an event is %s after the key $2 became $3, if its type is $4', async (kind, provider, before, after, type) => {
  const handling = (key: string) => defineSources({ s: { provider, on: { [key]: async () => {} } } });
  const h = await createTestSystem({ sources: handling(before) });
  await h.makeReady();
  h.deploySources(handling(after));
  await h.makeReady();
  const [event = '', action] = type.split('.');

  await h.sendSigned('s', {
    body: JSON.stringify({ id: 'evt_1', type, action, livemode: false }),
    headers: { 'x-github-event': event, 'x-github-delivery': 'd1' },
  });

  expect(h.outcomes).toMatchObject([{ kind }]);
});

describe('the record of keys', () => {
  const isOfRecord = (call: object): boolean => JSON.stringify(call).includes('rate:#keys');

  it('is read once by an instance, and not written again', async () => {
    const h = await aShop();
    const before = h.stage.calls.length;

    await h.release(['paid']);
    for (const id of ['o1', 'o2']) await h.deliver(id, 'never/handled');

    expect(h.stage.calls.slice(before).filter(isOfRecord)).toMatchObject([{ name: 'GetItemCommand' }]);
  });

  it('stops no delivery while it is unreadable, and doctor then reports the ignored event', async () => {
    const h = await aShop();
    h.stage.intercept((call) => (isOfRecord(call) ? { before: new Error('unavailable') } : undefined));
    await h.release(['paid']);

    await h.receive('p1', 'paid');
    await h.receive('r1');
    h.stage.intercept(undefined);
    await h.receive('r2');

    expect([h.applied, h.parked().map(({ eventId }) => eventId)]).toEqual([['p1'], ['r2']]);
    expect(h.warnings).toContainEqual(expect.stringContaining('keys of earlier deployments'));
    expect((await h.run('doctor --no-probes')).printed).toContainEqual(
      expect.stringMatching(/^warn +ignored types of shop: .*an earlier deployment handled refunds\/create/),
    );
  });

  it('parks an event although the new keys cannot be added', async () => {
    const h = await aShop();
    h.stage.intercept((call) =>
      isOfRecord(call) && call.name === 'UpdateItemCommand' ? { before: new Error('unavailable') } : undefined,
    );
    await h.release(['shipped']);

    await h.receive('r1');

    expect(h.parked()).toMatchObject([{ eventId: 'r1' }]);
  });
});

describe('doctor', () => {
  it('lists the removed keys, and warns once an event has been parked', async () => {
    const h = await aShop();
    await h.release(['paid']);
    await h.receive('r1');

    const { printed } = await h.run('doctor --no-probes');

    expect(printed).toContainEqual(expect.stringMatching(/^ok +removed keys of shop: refunds\/create\./));
    expect(printed).toContainEqual(expect.stringMatching(/^warn +DLQ of the events queue: about 1 message/));
  });

  it('sends no signed probe that a removed key would park', async () => {
    const provider = hmac({ header: 'x-signature', id: '$.id', defaultType: 'order', redelivers: true });
    const handling = (key: string) => defineSources({ probed: { provider, on: { [key]: async () => {} } } });
    const [h, scene] = [await createTestSystem({ sources: handling('order') }), await anOperatorOfADeployment()];
    await h.makeReady();
    h.deploySources(handling('invoice'));
    await h.makeReady();
    scene.secrets.overwrite(JSON.stringify({ probed: ['whsec_test-secret-1'] }));
    Object.assign(scene.deployment, { sources: async () => handling('invoice'), inbox: h.deployment.inbox });
    const operator = scene.operate({ post: postTo(h) });

    await operator.run('doctor');

    expect(operator.printed).toContainEqual(expect.stringMatching(/^skip +probe of probed, signed/));
    expect(h.queued()).toEqual([]);
  });
});
