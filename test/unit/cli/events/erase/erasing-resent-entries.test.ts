/** A provider can resend an entry in another batch, whose body is stored for that batch's other entries. */
import { DeleteItemCommand, UpdateItemCommand } from '@aws-sdk/client-dynamodb';
import { describe, expect, it } from 'vitest';
import { readEntries } from '../../../../../cli/records/batch-entries.ts';
import { decodeSource, encodeSource } from '../../../../../lambda/authoring/source-snapshot.ts';
import { epochMs } from '../../../../../lambda/core/time.ts';
import { defineSources, hmac } from '../../../../../lambda/oncehook.ts';
import { adyen, hubspot, meta, twilio, twitch } from '../../../../../lambda/providers/presets.ts';
import { SHOP, shopPreset } from '../../../../support/flows/a-receiver.ts';
import { ANN, anUntaggedMailer } from '../../../../support/history/a-buyer.ts';
import { aKeeper } from '../../../../support/history/a-keeper.ts';
import { aTenantLedger, paid } from '../../../../support/history/a-tenant-ledger.ts';
import { HISTORY_QUEUE, noise } from '../../../../support/history/test-system.ts';
import type { Call } from '../../../../support/memory-dynamodb/interception.ts';
import { ann, deliver, deployBatch, erase, other, type Shop, statesIn } from './an-erasure.ts';

const bodyOf = async (m: Pick<Shop, 'deployment'>, key: string) =>
  (await m.deployment.history().then((history) => history?.read(key)))?.bodyId;

describe('an entry that was resent in another batch', () => {
  it.each([
    ['batch a', '--complete'],
    ['--tag cus_ann', '--complete'],
    [`--payload-value ${ANN}`, '--complete'],
    ['batch a', ''],
    ['--tag cus_ann', ''],
    [`--payload-value ${ANN}`, ''],
  ])('is erased from both by `%s %s`, and unrelated batches stay', async (selection, flag) => {
    const m = await anUntaggedMailer({ uniqueIds: true });
    await deliver(m, [ann, other('b')], [other('c'), { ...ann, attempt: 2 }], [other('d')]);

    const { code, notes } = await m.run(erase(selection, `--whole-batch ${flag}`));

    expect([code, await m.placesOf(ANN)]).toEqual([0, []]);
    expect(notes).not.toContain('has the value outside');
    expect(await statesIn(m)).toEqual({
      'batch#a': 'processed erased',
      'batch#b': 'processed erased',
      'batch#c': 'processed erased',
      'batch#d': 'processed',
    });
  });

  it('needs --whole-batch, even if it was alone in its first batch', async () => {
    const m = await anUntaggedMailer();
    await deliver(m, [ann], [ann, other('c')]);

    const { code, notes } = await m.run(erase('--tag cus_ann', '--complete'));

    expect([code, await statesIn(m)]).toEqual([1, { 'batch#a': 'processed', 'batch#c': 'processed' }]);
    expect(notes).toContain('shares a batch body with 1 event outside it');
  });

  it('is found by its content if it has no ID', async () => {
    const m = await anUntaggedMailer();
    deployBatch(m, { ...shopPreset({ batch: '$' }), parkEqualEntries: false });
    const unnamed = { ...ann, id: undefined };
    await deliver(m, [unnamed], [other('c'), unnamed]);

    expect([(await m.run(erase('--tag cus_ann'))).code, await m.placesOf(ANN)]).toEqual([0, []]);
  });

  it('is told apart from the entry of another customer to which its provider gave the same ID', async () => {
    const m = await anUntaggedMailer();
    deployBatch(m, undefined, true);
    const bob = { ...other('a'), customer: 'cus_bob' };
    await deliver(m, [ann], [other('c'), { ...ann, attempt: 2 }], [other('d'), bob], [bob, other('e')]);

    const { code } = await m.run(erase('--tag cus_ann'));

    expect([code, await m.placesOf(ANN)]).toEqual([0, []]);
    expect(Object.values(await statesIn(m)).filter((state) => state === 'processed')).toHaveLength(3);
  });

  it.each([true, false])(
    "is not held up by such an entry that is parked, if its source's own IDs are %s",
    async (hasOwnIds) => {
      const k = await aKeeper();
      deployBatch(k, undefined, hasOwnIds);
      await deliver(k, [ann], [{ ...other('a', 'broken'), customer: 'cus_bob' }, other('c', 'broken')]);

      expect([(await k.run(erase('--tag cus_ann'))).code, (await k.json('dlq list')).length]).toEqual([0, 2]);
    },
  );

  it('is told apart from such an entry that was erased', async () => {
    const m = await anUntaggedMailer();
    deployBatch(m, undefined, true);
    const bob = { ...other('a'), customer: 'cus_bob' };
    await deliver(m, [ann], [bob]);
    await m.run(erase('batch a-cus_bob'));
    await deliver(m, [bob, other('e')]);

    await m.run(erase('--tag cus_ann'));

    expect(await statesIn(m)).toMatchObject({ 'batch#a-cus_ann': 'processed erased', 'batch#e-cus_e': 'processed' });
  });

  it("is found by its hash if its preset derives IDs in the user's code", async () => {
    const m = await anUntaggedMailer();
    deployBatch(m, { ...shopPreset({ batch: '$' }), id: [{ derive: (body) => Object(body).id }] });
    await deliver(m, [ann], [other('c'), ann]);
    const source = decodeSource(encodeSource((await m.deployment.sources())?.get('batch') ?? expect.fail()));
    m.deploySources(new Map([['batch', source ?? expect.fail()]]));

    expect([(await m.run(erase('batch a'))).code, await m.placesOf(ANN)]).toEqual([0, []]);
  });

  it.each(['--complete', ''])(
    "holds up none of the customer's other events if its batch is parked, with `%s`",
    async (flag) => {
      const k = await aKeeper();
      await deliver(k, [ann, other('c', 'broken')], [{ ...ann, id: 'a2' }]);

      await k.run(erase('--tag cus_ann', `--whole-batch ${flag}`));

      expect(await statesIn(k)).toEqual({
        'batch#a': 'processed',
        'batch#a2': 'processed erased',
        'batch#c': 'parked',
      });
    },
  );

  it('is not held up by such an entry that is parked, and has no record', async () => {
    const k = await aKeeper();
    deployBatch(k, undefined, true);
    await deliver(k, [ann], [{ ...other('a', 'broken'), customer: 'cus_bob' }]);
    await k.stage.client.send(new DeleteItemCommand({ TableName: 'history', Key: { id: { S: 'batch#a-cus_bob' } } }));

    expect([(await k.run(erase('batch a-cus_ann'))).code, (await k.json('dlq list')).length]).toEqual([0, 1]);
  });

  it.each([
    ['--tag cus_ann', false, 'batch#c'],
    [`--payload-value ${ANN}`, false, 'batch#c'],
    ['--tag cus_ann', true, 'batch#c-cus_c'],
  ])(
    'is erased by a second `%s` if the first could not erase that batch (own IDs: %s)',
    async (selection, hasOwnIds, key) => {
      const m = await anUntaggedMailer();
      deployBatch(m, undefined, hasOwnIds);
      await deliver(m, [ann, other('b')], [other('c'), ann]);
      const resent = await bodyOf(m, key);
      const isErasure = ({ name, input }: Call) => name === 'UpdateItemCommand' && Object(input).Key.id.S === resent;
      m.stage.intercept((call) => (isErasure(call) ? { before: new Error('unavailable') } : undefined));
      expect((await m.run(erase(selection))).code).not.toBe(0);
      m.stage.intercept(() => undefined);

      expect([(await m.run(erase(selection))).code, await m.placesOf(ANN)]).toEqual([0, []]);
    },
  );

  it('stays selectable if another entry of that batch is recorded after the confirmation', async () => {
    const m = await anUntaggedMailer();
    await deliver(m, [ann]);
    await m.deliverBatch([...Array.from({ length: 100 }, (_, n) => other(`o${n}`)), ann]);
    m.clock.onWait = () => m.workAll().then(() => m.workAll(HISTORY_QUEUE));

    expect((await m.run(erase('--tag cus_ann'))).code).toBe(2);
    expect(await m.json('events list --tag cus_ann')).toHaveLength(1);
    expect([(await m.run(erase('--tag cus_ann'))).code, await m.placesOf(ANN)]).toEqual([0, []]);
  });

  it('is erased from a batch that was queued as one message, and whose other entries are all duplicates', async () => {
    const m = await anUntaggedMailer();
    const others = Array.from({ length: 100 }, (_, n) => other(`o${n}`));
    await deliver(m, others, [ann], [...others, ann]);
    await m.workAll(HISTORY_QUEUE);

    expect([(await m.run(erase('batch a'))).code, await m.placesOf(ANN)]).toEqual([0, []]);
    expect(await statesIn(m)).toMatchObject({ 'batch#o0': 'processed' });
  });

  it.each([
    ['its provider gave it', ann, false],
    ['its source gave it', ann, true],
    ['is the hash of a long one', { ...ann, id: 'a'.repeat(2000), type: 'unhandled' }, false],
    ['is the hash of its content', { ...ann, id: undefined, type: 'unhandled' }, false],
  ])('after its erasure is erased again by the ID that %s', async (_which, entry, hasOwnIds) => {
    const m = await anUntaggedMailer();
    deployBatch(m, undefined, hasOwnIds);
    await deliver(m, [entry]);
    const { notes } = await m.run(erase('--tag cus_ann'));
    const [{ eventId }] = await m.json('events list');
    await deliver(m, [other('c'), entry]);

    expect(notes).toContain('batches in which the provider resends these events later');
    expect([(await m.run(erase(`batch ${eventId}`))).code, await m.placesOf(ANN)]).toEqual([0, []]);
  });

  it.each(['--complete', ''])('stays selectable while that batch has a parked entry, with `%s`', async (flag) => {
    const m = await anUntaggedMailer();
    await deliver(m, [ann], [other('c', 'broken'), ann]);
    const run = async () => (await m.run(erase('--tag cus_ann', `--whole-batch ${flag}`))).code;

    expect([await run(), await statesIn(m)]).toEqual([2, { 'batch#a': 'processed', 'batch#c': 'parked' }]);

    m.deploy('broken');
    await m.run('dlq redrive --all');
    await m.pass(1);
    expect([await run(), await m.effects(), await m.placesOf(ANN)]).toEqual([0, 2, []]);
  });

  it.each([
    ['small', {}],
    ['large', { padding: noise(300_000) }],
  ])('is reported if only a %s parked retry of another event has it', async (_size, more) => {
    const k = await aKeeper();
    const parked = other('c', 'broken');
    await deliver(k, [ann], [parked], [parked, ann, { ...other('e', 'unhandled'), ...more }], [parked]);
    await k.keep();
    await k.run(erase('batch e', '--whole-batch'));

    const { code, notes } = await k.run(erase('batch a'));

    expect([code, (await k.json('dlq list')).length]).toEqual([2, 1]);
    expect(notes).toContain('the parked event batch#c still needs it');
  });

  it.each(['--complete', ''])(
    'is reported by every run with its tag until that retry has finished, with `%s`',
    async (flag) => {
      const k = await aKeeper();
      const parked = other('c', 'broken');
      await deliver(k, [ann], [parked], [parked, ann]);
      const run = async () => (await k.run(erase('--tag cus_ann', flag))).code;

      expect([await run(), await run()]).toEqual([2, 2]);
      expect((await k.run(erase('--tag cus_ann', flag))).notes).toContain('Run the command again');
      await k.run('dlq discard --id c --reason test --yes');
      expect([await run(), await statesIn(k)]).toMatchObject([0, { 'batch#a': 'processed erased' }]);
    },
  );

  it('is not held up by the parked entry of an unrelated batch', async () => {
    const k = await aKeeper();
    await deliver(k, [ann], [other('c', 'broken'), other('d')]);

    expect((await k.run(erase('batch a', '--complete'))).code).toBe(0);
  });

  const damage = async (m: Shop, key: string) =>
    m.stage.client.send(
      new UpdateItemCommand({
        TableName: 'history',
        Key: { id: { S: (await bodyOf(m, key)) ?? '' } },
        UpdateExpression: 'SET payload = :damaged',
        ExpressionAttributeValues: { ':damaged': { B: Buffer.from(`not gzip ${ANN}`) } },
      }),
    );

  it.each([
    ["the source's definition is not available", (m: Shop) => m.removeSource('batch')],
    ['the source no longer splits it', (m: Shop) => deployBatch(m, shopPreset({ batch: '$.events' }))],
    ['the payload is damaged', (m: Shop) => damage(m, 'batch#c')],
  ])('is reported with a remedy if %s', async (why, change) => {
    const m = await anUntaggedMailer();
    await deliver(m, [ann], [other('c'), ann]);
    await change(m);

    const { code, notes } = await m.run(erase('batch a'));

    expect([code, notes]).toEqual([2, expect.stringContaining(`the batch of batch c for resent entries: ${why}`)]);
    expect([(await m.run(erase('batch c'))).code, await m.placesOf(ANN)]).toEqual([0, []]);
  });

  it('is erased although its first body is damaged', async () => {
    const m = await anUntaggedMailer();
    await deliver(m, [ann], [other('c'), ann]);
    await damage(m, 'batch#a');

    expect([(await m.run(erase('batch a'))).code, await m.placesOf(ANN)]).toEqual([0, []]);
  });

  it('is searched for once, however many tenants are selected', async () => {
    const h = await aTenantLedger();
    h.release('first', { provider: hmac({ ...SHOP, batch: '$' }) });
    await h.postBoth([paid('1001')]).then(() => h.pass(1));
    const partitions: string[] = [];
    h.stage.intercept(({ input }) => void partitions.push(Object(input).ExpressionAttributeValues?.[':partition']?.S));

    await h.run(erase('--source ledger --type paid', '--whole-batch'));

    expect(partitions.filter((each) => ['other#0', 'bodies#0'].includes(each)).sort()).toEqual(['bodies#0', 'other#0']);
  });

  it("is erased from its tenant's batches, and not from those of another tenant", async () => {
    const h = await aTenantLedger();
    h.release('first', { provider: hmac({ ...SHOP, batch: '$' }) });
    for (const batch of [[paid('1001')], [paid('1002'), paid('1001')]]) await h.postBoth(batch).then(() => h.pass(1));

    const { code, printed } = await h.run(erase('1001 --tenant acme', '--whole-batch'));

    expect([code, printed]).toEqual([0, ['ledger/acme 1002  erased', 'ledger/acme 1001  erased']]);
  });
});

describe('the entries of a deployed source, whose definition has no functions,', () => {
  const messaging = [{ sender: { id: '1' }, timestamp: 1, message: { mid: 'm1', text: 'hello' } }];
  const item = { pspReference: 'P1', eventCode: 'REFUND', success: 'true' };
  const drop = { subscription: { type: 'drop.entitlement.grant' }, events: [{ id: 'd1', data: {} }] };

  const on = { '*': async () => {} };
  const signed = { publicUrl: 'https://example.com/hook', on };
  const sources = defineSources({
    meta: { provider: meta(), on },
    adyen: { provider: adyen(), on },
    twilio: { provider: twilio(), ...signed },
    twitch: { provider: twitch(), on },
    hubspot: { provider: hubspot(), ...signed },
  });

  it.each([
    ['meta', { entry: [{ id: '9', messaging }] }, 'm1'],
    ['adyen', { notificationItems: [{ NotificationRequestItem: item }] }, 'P1'],
    ['twilio', [{ specversion: '1.0', type: 'com.twilio.messaging.message.sent', id: 'EZ1' }], 'EZ1'],
    ['twitch', drop, 'd1'],
    ['hubspot', [{ portalId: 1, subscriptionId: 2, eventId: 77, occurredAt: 4, attemptNumber: 3 }], '|77|'],
  ])('are named by their IDs at %s', async (source, payload, id) => {
    const { provider } = decodeSource(encodeSource(sources.get(source) ?? expect.fail())) ?? expect.fail();
    const body = { kind: 'inline', bytes: Buffer.from(JSON.stringify(payload)) } as const;
    const stored = { source, eventId: '', types: [''], receivedAt: epochMs(0), headers: {}, body } as const;

    expect((await readEntries(stored, provider)).entries).toMatchObject([{ id: expect.stringContaining(id) }]);
  });
});
