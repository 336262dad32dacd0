/** Each rule and condition of the sample `correct-balances.mts`. */
import { DeleteItemCommand } from '@aws-sdk/client-dynamodb';
import { describe, expect, it } from 'vitest';
import { dynamoStages } from '../../support/dynamodb-stage.ts';
import { anIncident, type Damage, deleted, zeroed } from '../../support/recovery/tables.ts';

const ANN = { accountId: 'ann', credits: 500, plan: 'pro' };

describe.each(dynamoStages)('on %s', (_name, createStage) => {
  async function aDamagedAccount(damage: Damage = zeroed) {
    const stage = await createStage();
    await stage.put('accounts', ANN);
    const incident = await anIncident(stage, 'accounts', damage);
    await incident.happen();
    return {
      ...incident,
      put: (credits: number) => stage.put('accounts', { ...ANN, credits }),
      erase: () =>
        stage.client.send(new DeleteItemCommand({ TableName: 'accounts', Key: { accountId: { S: 'ann' } } })),
      accounts: () => stage.items('accounts'),
      beforeNextCommit: (action: () => Promise<unknown>) =>
        stage.intercept(({ name }) => {
          if (name !== 'TransactWriteItemsCommand') return undefined;
          stage.intercept(undefined);
          return { wait: action().then(() => undefined) };
        }),
    };
  }

  it.each<[string, Damage]>([
    ['zeroed', zeroed],
    ['doubled', (item) => ({ ...item, credits: { N: '1000' } })],
    ['removed', ({ credits: _credits, ...rest }) => rest],
  ])('corrects a %s balance, but not in a preview', async (_, damage) => {
    const a = await aDamagedAccount(damage);

    await a.correct({ apply: false });
    expect(await a.items()).toEqual(await a.items('after'));
    await a.correct();
    expect(await a.accounts()).toEqual([ANN]);
  });

  it('does not refill a balance that was corrected and then spent', async () => {
    const a = await aDamagedAccount();
    await a.correct();
    await a.put(0);

    expect(await a.correct()).toBe('Total added: 0.');
    expect(await a.accounts()).toMatchObject([{ credits: 0 }]);
  });

  it.each([100, -500])('adds only the difference for a real change of %i that is found later', async (ann) => {
    const a = await aDamagedAccount();
    await a.correct();

    for (const _ of [1, 2]) await a.correct({ changes: { ann } });

    expect(await a.accounts()).toMatchObject([{ credits: 500 + ann }]);
  });

  it.each([0, 1])('two overlapping runs make a correction once, after %i earlier runs', async (earlier) => {
    const a = await aDamagedAccount();
    if (earlier > 0) await a.correct();
    const run = () => a.correct({ changes: { ann: 100 } });
    a.beforeNextCommit(run);

    await expect(run()).rejects.toThrow('ConditionalCheckFailed');

    expect(await a.accounts()).toMatchObject([{ credits: 600 }]);
  });

  it('does not bring back an account that is erased during or before a run', async () => {
    const a = await aDamagedAccount();
    a.beforeNextCommit(a.erase);

    await expect(a.correct()).rejects.toThrow('ConditionalCheckFailed');

    expect(await a.correct()).toContain('Skipped');
    expect(await a.accounts()).toEqual([]);
  });

  it.each([
    ['a misspelled attribute', zeroed, { attribute: 'credit' }, 'has the attribute credit'],
    ['a misspelled account', zeroed, { changes: { anne: 100 } }, 'in neither copy'],
    ['a change that is text', zeroed, { changes: { ann: Object('100') } }, 'not a whole number'],
    ['an attribute that is text', zeroed, { attribute: 'plan' }, 'not a whole number'],
    ['the live table as a copy', zeroed, { after: 'accounts' }, 'four different tables'],
    ['a deleted item', deleted, {}, 'use undoDamage'],
  ])('refuses %s', async (_, damage, changes, error) => {
    const a = await aDamagedAccount(damage);

    await expect(a.correct(changes)).rejects.toThrow(error);
    expect(await a.items()).toEqual(await a.items('after'));
  });

  it('logs each account with its copies and the amount added', async () => {
    const a = await aDamagedAccount();

    await a.correct();

    const copyId = { S: expect.stringMatching(/^\["before",.+,"after",.+,"credits"\]$/) };
    const id = { S: '208aadc688aca867ac84db1088e24c114d83b7d184be012253ddcc11a87604fc' };
    expect(await a.items('undo-log')).toEqual([{ id, copyId, added: { N: '500' } }]);
  });

  it('refuses the log of other copies, and that of undoDamage', async () => {
    const [first, second] = [await aDamagedAccount(), await aDamagedAccount()];
    await first.correct();
    await first.happen(undefined, '2');
    await second.undo();

    await expect(first.correct({ before: 'before2', after: 'after2' })).rejects.toThrow('other copies');
    await expect(second.correct()).rejects.toThrow('other copies');
  });
});
