/** A provider can resend an entry in another batch, whose body is stored for that batch's other entries. */
import { describe, expect, it } from 'vitest';
import { namesOfEntries } from '../../../../../cli/records/batch-entries.ts';
import { decodeSource, encodeSource } from '../../../../../lambda/authoring/source-snapshot.ts';
import { epochMs } from '../../../../../lambda/core/time.ts';
import { defineSources } from '../../../../../lambda/oncehook.ts';
import { adyen, hubspot, meta, twilio, twitch } from '../../../../../lambda/providers/presets.ts';
import { shopPreset } from '../../../../support/flows/a-receiver.ts';
import { ANN, anUntaggedMailer } from '../../../../support/history/a-buyer.ts';
import { aKeeper } from '../../../../support/history/a-keeper.ts';
import { HISTORY_QUEUE, isHistoryCall, noise } from '../../../../support/history/test-system.ts';
import { type Shop, statesIn } from './an-erasure.ts';

const ann = { id: 'a', type: 'paid', customer: 'cus_ann', email: ANN };
const other = (id: string, type = 'paid') => ({ id, type, customer: `cus_${id}` });
const erase = (selection: string, flags = '--complete --whole-batch'): string =>
  `events erase ${selection} --reason request --yes ${flags}`.trim();

const on = { '*': async () => {} };

type System = Pick<Awaited<ReturnType<typeof aKeeper>>, 'deliverBatch' | 'pass'>;

async function deliver(m: System, ...batches: readonly (readonly object[])[]): Promise<void> {
  for (const batch of batches) await m.deliverBatch(batch).then(() => m.pass(1));
}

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
    const provider = { ...shopPreset({ batch: '$' }), parkEqualEntries: false };
    m.deploySources(defineSources({ batch: { provider, on, tags: ({ body }) => [Object(body).customer] } }));
    const unnamed = { ...ann, id: undefined };
    await deliver(m, [unnamed], [other('c'), unnamed]);

    expect([(await m.run(erase('--tag cus_ann'))).code, await m.placesOf(ANN)]).toEqual([0, []]);
  });

  it('is found if its source changes the IDs, and an entry that thereby became another event stays', async () => {
    const m = await anUntaggedMailer();
    m.deploySources(
      defineSources({
        batch: {
          provider: shopPreset({ batch: '$' }),
          on,
          tags: ({ body }) => [Object(body).customer],
          id: ({ id, body }) => `${id}-${Object(body).customer}`,
        },
      }),
    );
    await deliver(m, [ann], [other('c'), ann], [other('d'), { ...other('a'), customer: 'cus_bob' }]);

    const { code } = await m.run(erase('--tag cus_ann'));

    expect([code, await m.placesOf(ANN)]).toEqual([0, []]);
    expect(await statesIn(m)).toMatchObject({ 'batch#d-cus_d': 'processed', 'batch#a-cus_bob': 'processed' });
  });

  it('is erased from a batch that was queued as one message, and whose other entries are all duplicates', async () => {
    const m = await anUntaggedMailer();
    const others = Array.from({ length: 100 }, (_, n) => other(`o${n}`));
    await deliver(m, others, [ann], [...others, ann]);
    await m.workAll(HISTORY_QUEUE);

    expect([(await m.run(erase('batch a'))).code, await m.placesOf(ANN)]).toEqual([0, []]);
    expect(await statesIn(m)).toMatchObject({ 'batch#o0': 'processed' });
  });

  it('after its erasure is erased again by its ID', async () => {
    const m = await anUntaggedMailer();
    await deliver(m, [ann]);
    const { notes } = await m.run(erase('--tag cus_ann'));
    await deliver(m, [other('c'), ann]);

    expect(notes).toContain('batches in which the provider resends these events later');
    expect([(await m.run(erase('batch a'))).code, await m.placesOf(ANN)]).toEqual([0, []]);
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

  it('is not held up by the parked entry of an unrelated batch', async () => {
    const k = await aKeeper();
    await deliver(k, [ann], [other('c', 'broken'), other('d')]);

    expect((await k.run(erase('batch a', '--complete'))).code).toBe(0);
  });

  it('is reported as unchecked if the definition of its source is gone', async () => {
    const m = await anUntaggedMailer();
    await deliver(m, [ann], [other('c'), ann]);
    m.removeSource('batch');

    const { code, notes } = await m.run(erase('batch a'));

    expect(code).toBe(2);
    expect(notes).toContain('Could not search the other batches of batch');
  });
});

describe('the entries of a deployed source, whose definition has no functions,', () => {
  const messaging = [{ sender: { id: '1' }, timestamp: 1, message: { mid: 'm1', text: 'hello' } }];
  const item = { pspReference: 'P1', eventCode: 'REFUND', success: 'true' };
  const drop = { subscription: { type: 'drop.entitlement.grant' }, events: [{ id: 'd1', data: {} }] };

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

    expect(await namesOfEntries(stored, provider)).toEqual([expect.stringContaining(id)]);
  });
});

describe('a body that was stored for a delivery whose duplicate then created the record', () => {
  /** The first delivery waits between its body and its record, which is also where a crash would leave it. */
  async function race(m: Shop, send: () => Promise<unknown>): Promise<void> {
    const [reached, released] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    m.stage.intercept((call) => {
      if (!isHistoryCall(call) || call.name !== 'UpdateItemCommand') return undefined;
      reached.resolve();
      return { wait: released.promise };
    });
    const first = send();
    await reached.promise;
    m.stage.intercept(() => undefined);
    m.clock.advance(1000);
    await send();
    released.resolve();
    await first.then(() => m.pass(1));
  }

  it.each([
    ['an entry', 'batch a', (m: Shop) => m.deliverBatch([ann])],
    ['a large event', 'queued a', (m: Shop) => m.deliver('a', 'paid', { ...ann, notes: noise(30_000) }, 'queued')],
  ])('is erased with %s', async (_what, name, send) => {
    const m = await anUntaggedMailer();
    await race(m, () => send(m));

    expect([(await m.run(erase(name, ''))).code, await m.placesOf(ANN)]).toEqual([0, []]);
  });

  it('is not confused with an equal body that has events of its own', async () => {
    const m = await anUntaggedMailer();
    const provider = shopPreset({ batch: '$', id: 'delivery' });
    m.deploySources(defineSources({ batch: { provider, on } }));
    await deliver(m, [ann], [ann]);
    const [{ eventId }] = await m.json('events list');

    await m.run(erase(`batch ${eventId}`, ''));

    expect(Object.values(await statesIn(m)).sort()).toEqual(['processed', 'processed erased']);
    expect(await m.placesOf(ANN)).toEqual(['history']);
  });
});
