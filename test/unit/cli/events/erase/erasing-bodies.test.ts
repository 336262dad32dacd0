/** An erasure that exits with 0 has left the customer in no stored body. */
import { deflateSync } from 'node:zlib';
import { DeleteItemCommand } from '@aws-sdk/client-dynamodb';
import { describe, expect, it } from 'vitest';
import { defineSources, hmac, meta, Permanent } from '../../../../../lambda/oncehook.ts';
import type { AnyPreset } from '../../../../../lambda/providers/engine/preset.ts';
import { SHOP, shopPreset } from '../../../../support/flows/a-receiver.ts';
import { ANN, anUntaggedMailer } from '../../../../support/history/a-buyer.ts';
import { aTenantLedger, paid } from '../../../../support/history/a-tenant-ledger.ts';
import { createTestSystem, HISTORY_QUEUE, noise } from '../../../../support/history/test-system.ts';
import { ann, deliver, deployBatch, erase, other, type Shop, statesIn } from './an-erasure.ts';

const SELECTIONS = ['--tag cus_ann', `--payload-value ${ANN}`];
const padded = (entry: object): object => ({ ...entry, padding: 'x'.repeat(11_000) });
const forget = (m: Shop, S: string) =>
  m.stage.client.send(new DeleteItemCommand({ TableName: 'history', Key: { id: { S } } }));

/** A mailer whose source `batch` queues every entry. */
async function aQueuedBatch(more: { readonly history?: false; readonly provider?: AnyPreset } = {}): Promise<Shop> {
  const m = await anUntaggedMailer();
  const broken = () => Promise.reject(new Permanent('no such plan'));
  const on = { paid: async () => {}, failing: () => Promise.reject(new Error('down')), broken };
  const tags = ({ body }: { readonly body: unknown }) => [Object(body).customer];
  const batch = { provider: shopPreset({ batch: '$' }), on, process: 'queued', ...more } as const;
  m.deploySources(defineSources({ batch: more.history === false ? batch : { ...batch, tags } }));
  return m;
}

describe('the bucket of bodies', () => {
  it.each([...SELECTIONS, 'batch a'])('loses a batch that is selected by `%s`, and keeps others', async (selection) => {
    const m = await aQueuedBatch();
    await deliver(m, [ann, padded(other('b'))], [padded(other('c'))]);
    expect(m.stored.size).toBe(2);

    expect([(await m.run(erase(selection))).code, await m.placesOf(ANN), m.stored.size]).toEqual([0, [], 1]);
  });

  it.each(SELECTIONS.flatMap((each) => ['--complete', ''].map((flag) => [each, flag])))(
    'loses a large event that is selected by `%s %s`',
    async (selection, flag) => {
      const m = await anUntaggedMailer();
      await m.deliver('a', 'paid', { ...ann, notes: noise(700_000) }, 'queued').then(() => m.pass(1));

      expect([(await m.run(erase(selection, flag))).code, await m.placesOf(ANN)]).toEqual([0, []]);
    },
  );

  it('keeps the body of an unfinished event that is erased by its ID, which then applies', async () => {
    const m = await anUntaggedMailer();
    await m.deliver('a', 'paid', { ...ann, notes: noise(700_000) }, 'queued');

    expect((await m.run(erase('queued a', ''))).code).toBe(2);
    await m.pass(1);
    expect([await m.effects(), (await m.run(erase('queued a', ''))).code, await m.placesOf(ANN)]).toEqual([1, 0, []]);
  });

  it('keeps and names a resent batch while one of its other events is unfinished', async () => {
    const m = await aQueuedBatch();
    const failing = padded(other('c', 'failing'));
    await deliver(m, [ann], [failing], [failing, ann]);

    const { code, notes } = await m.run(erase('--tag cus_ann'));

    expect([code, notes]).toEqual([2, expect.stringContaining('the unfinished event batch c may need it')]);
    expect(await m.placesOf(ANN)).toContain('bucket');
  });

  it('loses the batch of a parked entry while an unrelated event is queued', async () => {
    const m = await aQueuedBatch();
    await deliver(m, [{ ...ann, type: 'broken' }, padded(other('b'))]);
    await m.deliverBatch([other('c')]);

    const { code, notes } = await m.run(erase('--tag cus_ann'));
    await m.pass(1);

    expect(notes).not.toContain('shares its ID');
    expect([code, await m.placesOf(ANN), (await statesIn(m))['batch#c']]).toEqual([0, [], 'processed']);
  });

  it.each([false, true])(
    "keeps the queued resend of another customer's discarded entry (uniqueIds: %s)",
    async (uniqueIds) => {
      const m = await aQueuedBatch({ provider: { ...shopPreset({ batch: '$' }), uniqueIds } });
      const b = padded(other('b', 'broken'));
      await deliver(m, [ann], [b]);
      await m.run('dlq discard --id b --reason mistake --yes').then(() => m.pass(1));
      await m.deliverBatch([ann, b]);

      const { code } = await m.run(erase('--tag cus_ann'));
      await m.pass(1);

      expect([code, await m.json('dlq list')]).toMatchObject([2, [{ eventId: 'b', reason: 'operator' }]]);
    },
  );

  const second = padded({ ...other('c'), customer: 'cus_second' });
  const withoutId = padded({ type: 'paid', customer: 'cus_bob' });
  const ownPreset: AnyPreset = { ...shopPreset({ batch: '$' }), id: [{ derive: (body) => Object(body).id }] };
  const DOUBTFUL = [
    ['has the ID of a finished one', shopPreset({ batch: '$' }), other('c'), second],
    ['has that ID by the code of its preset', ownPreset, other('c'), second],
    ['has no ID, and equals a finished one', shopPreset({ batch: '$' }), withoutId, withoutId],
  ] as const;

  it.each(DOUBTFUL)('keeps a queued batch in which another event %s', async (_, provider, first, later) => {
    const m = await aQueuedBatch({ provider });
    await deliver(m, [ann], [first]);
    await m.deliverBatch([ann, later]);

    const { code } = await m.run(erase('--tag cus_ann'));
    await m.pass(1);

    expect([code, m.parked()]).toMatchObject([2, [{ parked: { reason: 'ambiguous-id' } }]]);
  });

  it.each(DOUBTFUL)('parks an event without its body if it %s', async (_, provider, first, later) => {
    const m = await aQueuedBatch({ provider });
    await deliver(m, [ann], [first]);
    await m.deliverBatch([ann, later]);
    m.stored.clear();

    await m.pass(1);

    expect(m.parked()).toMatchObject([{ parked: { reason: 'body-gone' } }]);
  });

  it.each([
    ['is a duplicate if it has the same bytes', 'cus_ann', []],
    ['is parked if it has other bytes', 'cus_second', [{ parked: { reason: 'body-gone' } }]],
  ])('a large event without its body, whose ID is finished, %s', async (_, customer, parked) => {
    const m = await anUntaggedMailer();
    const notes = noise(700_000);
    await m.deliver('a', 'paid', { customer: 'cus_ann', notes }, 'queued').then(() => m.pass(1));
    await m.deliver('a', 'paid', { customer, notes }, 'queued');
    m.stored.clear();
    // Other bodies take the place of the first one in the worker's cache.
    await deliver(m, ...['x', 'y', 'z'].map((id) => [padded(other(id))]));

    expect(m.parked()).toMatchObject(parked);
  });

  it('can lose the body of a queued duplicate, which is then not parked', async () => {
    const m = await aQueuedBatch();
    await deliver(m, [ann], [padded(other('b'))]);
    await m.deliverBatch([ann, padded(other('b'))]);

    const { code } = await m.run(erase('--tag cus_ann'));
    await m.pass(1);

    expect([code, await m.placesOf(ANN), await m.json('dlq list')]).toEqual([0, [], []]);
  });

  it('parks an event without its body if the finished row with its ID has another type', async () => {
    const m = await aQueuedBatch();
    await deliver(m, [other('c')]);
    await m.deliverBatch([padded(other('c', 'failing'))]);
    m.stored.clear();

    await m.pass(1);

    expect(m.parked()).toMatchObject([{ parked: { reason: 'body-gone' } }]);
  });

  it('keeps a body whose events are recorded while the command waits for it to be a minute old', async () => {
    const m = await aQueuedBatch();
    const batch = [ann, padded(other('b'))];
    await m.objects.put(`batch/${'0'.repeat(64)}`, Buffer.from(JSON.stringify(batch)));
    m.clock.onWait = async () => void (await m.deliverBatch(batch));

    expect([(await m.run(erase(`--payload-value ${ANN}`))).code, m.stored.size]).toEqual([2, 2]);
  });

  it('keeps every body while history is behind', async () => {
    const m = await aQueuedBatch();
    m.setOutage(true);
    await m.deliverBatch([ann, padded(other('b'))]);
    m.setOutage(false);

    const { code, notes } = await m.run(erase(`--payload-value ${ANN}`));
    await m.workAll(HISTORY_QUEUE).then(() => m.pass(1));

    expect([code, notes]).toEqual([2, expect.stringContaining('history is behind')]);
    expect(await statesIn(m)).toEqual({ 'batch#a': 'processed', 'batch#b': 'processed' });
  });

  it('keeps and names the body of a source without history', async () => {
    const m = await aQueuedBatch({ history: false });
    await m.deliverBatch([ann, padded(other('b'))]);

    const { code, notes } = await m.run(erase(`--payload-value ${ANN}`));

    expect([code, m.stored.size, notes]).toEqual([2, 1, expect.stringContaining('its source has no history')]);
  });

  it.each(['--tag cus_7', `--payload-value ${ANN}`, '--source ledger'])(
    "loses one tenant's batch by `%s`, and keeps the same batch of another",
    async (selection) => {
      const h = await aTenantLedger();
      h.release('first', { provider: hmac({ ...SHOP, batch: '$' }), process: 'queued' });
      await h.postBoth([padded(paid('1001', { email: ANN }))]).then(() => h.pass(1));

      const { code } = await h.run(erase(`--tenant acme ${selection}`));

      expect([code, [...h.stored.keys()]]).toEqual([0, [expect.stringContaining('/tenant-acme2/')]]);
    },
  );
});

describe('an erased event is still found', () => {
  it.each(SELECTIONS)("by `%s` after it was erased with another customer's batch", async (selection) => {
    const m = await anUntaggedMailer();
    await deliver(m, [other('cy'), ann], [ann, other('c')]);
    await m.run(erase('--tag cus_cy'));

    expect([(await m.run(erase(selection))).code, await m.placesOf(ANN)]).toEqual([0, []]);
  });

  it('by its tag in a later batch, and no command prints the hash of that tag', async () => {
    const m = await anUntaggedMailer();
    await deliver(m, [ann]);
    await m.run(erase('--tag cus_ann'));
    await deliver(m, [other('c'), ann]);

    expect([(await m.run(erase('--tag cus_ann'))).code, await m.placesOf(ANN)]).toEqual([0, []]);
    expect([await m.json('events list --tag cus_ann'), await m.json('events show batch a')]).toMatchObject([
      [],
      [{ tags: [] }],
    ]);
  });

  it("by its tag in its tenant's later batch", async () => {
    const h = await aTenantLedger();
    h.release('first', { provider: hmac({ ...SHOP, batch: '$' }) });
    await h.postBoth([paid('1001')]).then(() => h.pass(1));
    await h.run(erase('--tenant acme --tag cus_7'));
    await h.postBoth([paid('1002', { customer: 'cus_8' }), paid('1001')]).then(() => h.pass(1));

    expect([(await h.run(erase('--tenant acme --tag cus_7'))).code, await statesIn(h)]).toEqual([
      0,
      {
        'ledger/acme#1001': 'processed erased',
        'ledger/acme#1002': 'processed erased',
        'ledger/acme2#1001': 'processed',
        'ledger/acme2#1002': 'processed',
      },
    ]);
  });

  it('by its tag for as long as a batch cannot be searched', async () => {
    const m = await anUntaggedMailer();
    await deliver(m, [ann], [other('c'), ann]);
    deployBatch(m, shopPreset({ batch: '$.events' }));
    const run = async () => (await m.run(erase('--tag cus_ann'))).code;

    expect([await run(), await run()]).toEqual([2, 2]);
    deployBatch(m);
    expect([await run(), await m.placesOf(ANN)]).toEqual([0, []]);
  });

  it('by its tag after it was resent, and parked again without a handler', async () => {
    const m = await anUntaggedMailer();
    const send = () => m.deliver('a', 'unhandled', { ...ann, type: 'unhandled' }, 'keeping').then(() => m.pass(1));
    await send();
    await m.run(erase('--tag cus_ann'));
    await send();
    expect(await m.placesOf(ANN)).toEqual(['events DLQ']);

    expect([(await m.run(erase('--tag cus_ann'))).code, await m.placesOf(ANN)]).toEqual([0, []]);
  });
});

describe('the value in a later copy of an erased event', () => {
  it.each(['--complete', ''])('is reported by `--tag` with `--payload-value` and `%s`', async (flags) => {
    const m = await anUntaggedMailer();
    const command = erase(`--tag cus_ann --payload-value ${ANN}`, flags);
    await deliver(m, [ann]);
    await m.run(command);
    await deliver(m, [other('c'), ann]);

    expect([(await m.run(command)).code, await m.placesOf(ANN)]).toEqual([2, ['history']]);
    expect([(await m.run(erase(`--payload-value ${ANN}`))).code, await m.placesOf(ANN)]).toEqual([0, []]);
  });

  it('is not reported if the erased event had another tag', async () => {
    const m = await anUntaggedMailer();
    await deliver(m, [ann]);
    await m.run(erase('--tag cus_ann'));
    await deliver(m, [other('c'), ann]);

    expect((await m.run(erase(`--tag cus_z --payload-value ${ANN}`))).code).toBe(0);
  });

  it("is reported in a tenant's queued batch, and erased with `--tenant`", async () => {
    const h = await aTenantLedger();
    h.release('first', { provider: hmac({ ...SHOP, batch: '$' }), process: 'queued' });
    const send = () => h.postBoth([padded(paid('1001', { email: ANN }))]).then(() => h.pass(1));
    const eraseBoth = async () => {
      for (const tenant of ['acme', 'acme2']) await h.run(erase(`--tenant ${tenant} --payload-value ${ANN}`));
    };
    await send().then(eraseBoth).then(send);

    const { code, notes } = await h.run(erase(`--payload-value ${ANN}`));
    await eraseBoth();

    expect([code, notes, h.stored.size]).toEqual([2, expect.stringContaining('with its --tenant'), 0]);
  });
});

describe('an entry without a record', () => {
  it('is reported by its tag while its batch is kept for a parked neighbour, and then erased by its value', async () => {
    const m = await anUntaggedMailer();
    await deliver(m, [ann, other('c', 'broken')]);
    await m.passDays(60);

    const { code, notes } = await m.run(erase('--tag cus_ann'));
    m.deploy('broken');
    await m.run('dlq redrive --id c --process-expired --yes').then(() => m.pass(1));

    expect([code, notes]).toEqual([2, expect.stringContaining('--payload-value')]);
    expect([(await m.run(erase(`--payload-value ${ANN}`))).code, await m.placesOf(ANN)]).toEqual([0, []]);
  });

  it('is reported by its tag and erased by its value if its body is deflated', async () => {
    const m = await anUntaggedMailer();
    await m.sendSigned('batch', {
      body: deflateSync(JSON.stringify([ann])),
      headers: { 'content-encoding': 'deflate' },
    });
    await m.pass(1).then(() => forget(m, 'batch#a'));
    m.clock.advance(60_000);
    const payloads = async () => (await m.items()).filter((item) => 'payload' in item).length;

    expect([(await m.run(erase('--tag cus_ann'))).code, await payloads()]).toEqual([2, 1]);
    expect([(await m.run(erase(`--payload-value ${ANN} --type other`))).code, await payloads()]).toEqual([2, 1]);
    expect([(await m.run(erase(`--payload-value ${ANN}`))).code, await payloads()]).toEqual([0, 0]);
  });
});

it("does not report a tag's text in another customer's recorded entry, or a removed source's other batches", async () => {
  const m = await anUntaggedMailer();
  await deliver(m, [{ ...other('b'), amount: 1001 }]);
  await m.deliver('a', 'paid', { customer: '1001' });
  await m.deliver('z', 'paid', { customer: 'cus_z' });

  expect((await m.run(erase('--tag 1001'))).code).toBe(0);
  m.removeSource('batch');
  expect((await m.run(erase('--tag cus_z'))).code).toBe(0);
});

it("keeps Bob's parked WhatsApp message, although its change lists Ann among the contacts", async () => {
  const [annId, bobId] = ['15550001111', '15550002222'];
  const text = async ({ body }: { readonly body: unknown }) => {
    if (Object(body).value.messages[0].from === bobId) throw new Permanent('no such plan');
  };
  const h = await createTestSystem({ sources: defineSources({ meta: { provider: meta(), on: { messages: text } } }) });
  const timestamp = String(Math.floor(h.clock.now() / 1000));
  const value = {
    contacts: [annId, bobId].map((wa_id) => ({ wa_id })),
    messages: [annId, bobId].map((from, n) => ({ from, id: `m${n}`, type: 'text', timestamp })),
  };
  await h.sendSigned('meta', {
    body: JSON.stringify({ entry: [{ id: '9', changes: [{ field: 'messages', value }] }] }),
  });
  await h.workAll();

  const { code } = await h.run(erase(`--payload-value ${annId}`));

  expect([code, await statesIn(h)]).toEqual([2, { 'meta#m0': 'processed', 'meta#m1': 'parked' }]);
});

describe('a repeated flag', () => {
  async function threeBuyers(): Promise<Shop> {
    const m = await anUntaggedMailer();
    for (const id of ['a', 'b', 'c'])
      await m.deliver(id, 'paid', { customer: `cus_${id}`, email: `${id}@example.com` });
    return m;
  }

  it.each([
    ['--tag cus_a --tag cus_b', ['shop#a', 'shop#b']],
    ['--payload-value a@example.com --payload-value b@example.com', ['shop#a', 'shop#b']],
    ['--tag cus_a --tag cus_b --payload-value b@example.com --payload-value c@example.com', ['shop#b']],
  ])('selects either value, and different flags must all match: `%s`', async (selection, expected) => {
    const m = await threeBuyers();

    const { code } = await m.run(erase(selection, '--complete'));

    const erased = Object.entries(await statesIn(m)).flatMap(([key, state]) => (state.endsWith('erased') ? key : []));
    expect([code, erased.sort()]).toEqual([0, expected]);
  });

  it.each([
    ['--payload-value a@example.com --payload-value paid', 'six characters'],
    ['--payload-value a@example.com --payload-value request', 'The reason is stored'],
    ['--payload-value a@example.com --payload-value "b@example.com"', 'Type it again'],
    ['--tag cus_a --tag cus_b,cus_c', 'not a list'],
    ['--tag cus_a --tag "cus_b"', 'similar tag'],
  ])('is checked in each of its values: `%s`', async (selection, message) => {
    const m = await threeBuyers();

    expect(await m.run(erase(selection, '--complete'))).toMatchObject({
      code: 1,
      notes: expect.stringContaining(message),
    });
  });
});

it('without history, `dlq discard` names the body that stays', async () => {
  const m = await anUntaggedMailer({ isOff: true });
  await deliver(m, [padded(other('c', 'broken'))]);

  const { notes } = await m.run('dlq discard --id c --reason erasure --yes');

  expect(notes).toContain(`s3://bodies/${[...m.stored.keys()][0]} stays`);
});

it('reports its progress while it reads the bodies', async () => {
  const m = await aQueuedBatch();
  await deliver(m, [padded(other('b'))]);
  const { get } = m.objects;
  m.objects.get = (at) => get(at).finally(() => m.clock.advance(5000));

  expect((await m.run(erase('--tag cus_ann'))).notes).toContain('Still searching: 2 of 2 stored bodies.');
});
