import { UpdateItemCommand } from '@aws-sdk/client-dynamodb';
import { describe, expect, it } from 'vitest';
import { days } from '../../../../lambda/core/time.ts';
import { MAX_EFFECTS_BYTES } from '../../../../lambda/extensions/history/records/effects.ts';
import { defineSources, type Handler } from '../../../../lambda/oncehook.ts';
import { TABLES } from '../../../support/config.ts';
import { shopPreset } from '../../../support/flows/a-receiver.ts';
import { aLedger, credit as creditLedger } from '../../../support/history/a-bad-release.ts';
import { createTestSystem, HISTORY_QUEUE, isHistoryCall } from '../../../support/history/test-system.ts';
import type { Call } from '../../../support/memory-dynamodb/interception.ts';

const REPLAY = 'events replay shop e1 --reason wrong --yes';
const ERASE = 'events erase shop e1 --reason request --yes';

const isEffectsWrite = (call: Call): boolean => isHistoryCall(call) && JSON.stringify(call.input).includes(':effects');

/** A receiver whose handler credits `state.amount`, unless another handler is given. */
async function aReceiverWithEffects({ handler, effects = true }: { handler?: Handler; effects?: boolean } = {}) {
  const state = { amount: 4900 as unknown };
  const credit: Handler = async (_event, work) => {
    await work.step('quota', async () => ({ limit: state.amount }));
    work.write({
      Update: {
        TableName: TABLES.accounts,
        Key: { accountId: 'cus_7' },
        UpdateExpression: 'SET #last = :amount\n  ADD credits :one',
        ExpressionAttributeNames: { '#last': 'last' },
        ExpressionAttributeValues: { ':amount': state.amount, ':one': 1 },
      },
    });
    work.emit('receipt', { amount: state.amount });
  };
  const shop = { provider: shopPreset(), on: { paid: handler ?? credit } };
  const h = await createTestSystem({ effects, sources: defineSources({ shop, private: { ...shop, history: false } }) });
  h.setRelease('v1');
  return {
    ...h,
    state,
    recorded: async () => (await h.json('events show shop e1 --effects'))[0].effects,
    shown: async () => (await h.run('events show shop e1 --effects')).printed.join('\n'),
    stored: async () => JSON.stringify(await h.items()),
    async replay(amount: number) {
      state.amount = amount;
      h.clock.advance(1000);
      await h.run(`${REPLAY} --reason to-${amount}`);
      await h.workAll();
    },
  };
}

describe('the effects of an event', () => {
  it('list its writes, steps and messages, and are shown only on request', async () => {
    const h = await aReceiverWithEffects();
    await h.deliver('e1');

    expect(await h.recorded()).toMatchObject([
      {
        isCurrent: true,
        release: 'v1',
        writes: [
          {
            operation: 'Update',
            table: 'accounts',
            key: 'accountId = "cus_7"',
            change: 'SET last = 4900 ADD credits 1',
          },
        ],
        steps: [{ name: 'quota', result: '{"limit": 4900}' }],
        messages: [{ id: 'shop#e1#1', topic: 'receipt', payload: '{"amount":4900}' }],
      },
    ]);
    expect(await h.shown()).toContain('Update accounts (accountId = "cus_7"): SET last = 4900 ADD credits 1');
    expect((await h.run('events show shop e1')).printed.join()).not.toContain('4900');
  });

  it('show the key and exact values of a Put and a Delete, and no condition check', async () => {
    const h = await aReceiverWithEffects({
      async handler(_event, work) {
        const TableName = TABLES.accounts;
        await work.get({ TableName, Key: { accountId: 'read' }, attributes: ['n'] });
        const Item = { n: 2n ** 70n, accountId: 'a', set: new Set(['x']), list: [null, true, Buffer.of(255)] };
        work.write({ Put: { TableName, Item } });
        work.write({ Delete: { TableName, Key: { accountId: 'b' } } });
      },
    });
    await h.deliver('e1');

    const change = 'n = 1180591620717411303424, set = <<"x">>, list = [null, true, base64(/w==)]';
    expect((await h.recorded())[0].writes).toEqual([
      { operation: 'Put', table: 'accounts', key: 'accountId = "a"', change },
      { operation: 'Delete', table: 'accounts', key: 'accountId = "b"', change: '' },
    ]);
  });

  it('print markup, control characters, formulas and placeholders as text, and stay out of logs', async () => {
    const h = await aReceiverWithEffects();
    h.state.amount = '=1+1 <b>:one $& \u001b[2J\u202e\u0085\n  status  parked';
    h.stage.intercept((call) => (isEffectsWrite(call) ? { before: new Error(JSON.stringify(call.input)) } : undefined));
    await h.deliver('e1');
    h.stage.intercept(undefined);
    await h.workAll(HISTORY_QUEUE);

    const shown = await h.shown();
    expect(shown).toContain('SET last = "=1+1 <b>:one $& \\u001b[2J\\u202e\\u0085\\n  status  parked" ADD credits 1');
    expect(shown).not.toMatch(/[^ -~\n]/);
    expect(h.warnings).toEqual(['history write failed and will be queued']);
    expect(JSON.stringify([h.logged, h.outcomes])).not.toContain('=1+1');
  });

  it.each([
    [2000, 2000],
    [2001, 2000],
  ])('keep %i characters of a value as %i', async (length, kept) => {
    const h = await aReceiverWithEffects({ handler: async (_event, work) => work.emit('t', 'x'.repeat(length - 2)) });
    await h.deliver('e1');

    expect((await h.recorded())[0].messages[0].payload).toMatch(new RegExp(`^.{${kept}}${length > kept ? '…' : ''}$`));
  });

  it.each([
    ['x', 0],
    ['\u0000', 59],
  ])('of a full commit of %j fit the size limit, and count %i entries as omitted', async (character, omitted) => {
    const h = await aReceiverWithEffects({
      async handler(_event, work) {
        const name = character.repeat(100);
        for (let n = 0; n < 99; n += 1)
          work.write({ Put: { TableName: TABLES.accounts, Item: { accountId: `a${n}`, [name]: 'y'.repeat(3000) } } });
      },
    });
    await h.deliver('e1');

    expect((await h.items())[0]?.['effects']?.S?.length).toBeLessThanOrEqual(MAX_EFFECTS_BYTES);
    expect(await h.recorded()).toMatchObject([{ omitted, writes: { length: 99 - omitted } }]);
  });

  it('cost one request, and none for a duplicate or a source without history', async () => {
    async function requests(effects: boolean): Promise<readonly number[]> {
      const h = await aReceiverWithEffects({ effects });
      const counts = [];
      for (const source of ['shop', 'shop', 'private']) {
        let count = 0;
        h.stage.intercept(() => void count++);
        await h.deliver('e1', 'paid', {}, source);
        counts.push(count);
      }
      return counts;
    }
    const [added = 0, duplicate, excluded] = await requests(false);

    expect(await requests(true)).toEqual([added + 1, duplicate, excluded]);
  });

  it('are not recorded for a commit that was rejected', async () => {
    const Put = { TableName: TABLES.accounts, Item: { accountId: 'a' }, ConditionExpression: 'attribute_exists(n)' };
    const h = await aReceiverWithEffects({ handler: async (_event, work) => work.write({ Put }) });
    await h.deliver('e1');

    expect(await h.recorded()).toEqual([]);
  });

  it("survive a history outage, in whichever order the event's queued writes arrive", async () => {
    const h = await aReceiverWithEffects();
    h.setOutage(true);
    expect((await h.deliver('e1')).statusCode).toBe(200);
    h.setOutage(false);
    const [claim] = h.queues.messages(HISTORY_QUEUE);
    h.queues.delete(HISTORY_QUEUE, claim?.id ?? '');
    h.queues.put(HISTORY_QUEUE, claim?.body ?? '');

    for (const _write of ['effects', 'claim']) {
      await h.work(HISTORY_QUEUE);
      expect(await h.recorded()).toMatchObject([{ isCurrent: true }]);
    }
  });
});

describe('a replay', () => {
  it('keeps the effects of the application before it, even if its own write is repeated', async () => {
    const h = await aReceiverWithEffects();
    await h.deliver('e1');
    await h.replay(490);
    h.stage.intercept((call) => (isEffectsWrite(call) ? { after: new Error('the response was lost') } : undefined));
    await h.replay(49);
    h.stage.intercept(undefined);
    await h.workAll(HISTORY_QUEUE);

    expect(
      (await h.recorded()).map((each: { writes: unknown }) => /\b490?\b/.exec(JSON.stringify(each.writes))?.[0]),
    ).toEqual(['49', '490']);
    expect(await h.recorded()).toMatchObject([
      { isCurrent: true, messages: [] },
      { isCurrent: false, messages: [] },
    ]);
  });

  it('that recorded no effects does not pass off the earlier ones as its own', async () => {
    const h = await aReceiverWithEffects();
    await h.deliver('e1');
    h.stage.intercept((call) => (isEffectsWrite(call) ? { before: new Error('unavailable') } : undefined));
    await h.replay(490);

    expect(await h.shown()).toMatch(/Effects: Not recorded.*Effects of an earlier application.*SET last = 4900 /s);
  });
});

describe('effects are gone', () => {
  it('after events erase, and a write that was still queued does not restore them', async () => {
    const h = await aReceiverWithEffects();
    await h.deliver('e1');
    await h.replay(4901);
    h.stage.intercept((call) => (isEffectsWrite(call) ? { before: new Error('unavailable') } : undefined));
    await h.replay(4902);
    h.stage.intercept(undefined);

    await h.run(ERASE);
    await h.workAll(HISTORY_QUEUE);

    expect(await h.stored()).not.toContain('SET last');
    expect(await h.shown()).toContain('Erased by an operator');
  });

  it('after events erase of a record that an earlier version has erased', async () => {
    const h = await aReceiverWithEffects();
    await h.deliver('e1');
    const effects = (await h.items())[0]?.['effects'] ?? { S: '' };
    await h.run(ERASE);
    const restore = { UpdateExpression: 'SET effects = :left', ExpressionAttributeValues: { ':left': effects } };
    await h.stage.client.send(
      new UpdateItemCommand({ TableName: 'history', Key: { id: { S: 'shop#e1' } }, ...restore }),
    );
    expect(await h.recorded()).toEqual([]);

    expect((await h.run(ERASE)).printed).toHaveLength(1);

    expect(await h.stored()).not.toContain('SET last');
  });

  it("from an event's repairs after events erase", async () => {
    const h = await aLedger({ effects: true });
    h.release('bad');
    await h.pay('b1');
    h.release('fixed', { repairs: { fix: { paid: creditLedger(-9) } } });
    await h.run('events repair fix --source ledger --release bad --yes');
    await h.workAll();
    expect(JSON.stringify(await h.items())).toContain('ADD balance -9');

    await h.run('events erase ledger b1 --reason request --yes');

    expect(JSON.stringify(await h.items())).not.toContain('ADD balance');
  });

  it('from an expired item that a new delivery reuses', async () => {
    const h = await aReceiverWithEffects();
    await h.deliver('e1');
    h.clock.advance(days(100));
    h.state.amount = 1;

    await h.deliver('e1');

    expect(await h.recorded()).toMatchObject([{ messages: [{ payload: '{"amount":1}' }] }]);
  });
});
