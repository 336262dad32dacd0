/**
 * Runs the sample `undo-damage.mts` through seeded histories, with writes and faults between its read of an item and its
 * commit. A model knows who last wrote each balance, which the sample must infer. Set `SEED=n` for other histories.
 */
import {
  DeleteItemCommand,
  DescribeTableCommand,
  GetItemCommand,
  PutItemCommand,
  TransactWriteItemsCommand,
} from '@aws-sdk/client-dynamodb';
import { describe, expect, it } from 'vitest';
import type { Item } from '../../../docs/operations/samples/undo-damage.mts';
import { createMemoryStage } from '../../support/dynamodb-stage.ts';
import { createRandom, type Random } from '../../support/payments/random.ts';
import { anIncident, type Damage, deleted, zeroed } from '../../support/recovery/tables.ts';
import { ACCOUNTS } from '../../support/recovery/traffic.ts';

const HISTORIES = 40;
/** The last is as long as a key can be. */
const IDS = [...ACCOUNTS, 'z'.repeat(2048)];
const LOST_RESPONSE = new Error('timed out');
const CONFLICT = Object.assign(new Error('conflict'), { CancellationReasons: [{ Code: 'TransactionConflict' }] });

const DAMAGES: Record<string, Damage> = {
  deleted,
  // A description may change its argument.
  zeroed: (item) => Object.assign(item, zeroed(item)),
  removed: ({ credits: _credits, ...rest }) => rest,
  renamed: ({ credits, ...rest }) => ({ ...rest, ...(credits && { 'new.name': credits }) }),
};

interface Account {
  readonly id: string;
  /** The sample must correct every `damaged` account and no other, and must refuse every `doubtful` one. */
  state: 'intact' | 'damaged' | 'undone' | 'doubtful';
  /** What the live table must hold. */
  item?: Item | undefined;
  /** What it would hold without the script. */
  undamaged?: Item;
}

async function createTestSystem(damage: Damage, random: Random) {
  const stage = await createMemoryStage();
  const accounts: Account[] = IDS.map((id) => ({ id, state: 'intact' }));
  const having = (state: Account['state']) => accounts.filter((account) => account.state === state);
  const keyOf = ({ id }: Account): Item => ({ accountId: { S: id } });
  let serial = 0;
  const newNumber = () => ({ N: String(++serial) });

  async function store(account: Account, item: Item | undefined, state: Account['state']): Promise<void> {
    Object.assign(account, { item, state });
    if (item) await stage.client.send(new PutItemCommand({ TableName: 'accounts', Item: item }));
    else await stage.client.send(new DeleteItemCommand({ TableName: 'accounts', Key: keyOf(account) }));
  }
  function open(account: Account, state: Account['state']): Promise<void> {
    // One attribute of an inbox row does not make an item an inbox row.
    const other = random.pick(['note', 'claimToken', 'bodyHash']);
    account.undamaged = { ...keyOf(account), credits: newNumber(), tier: newNumber(), [other]: { S: 'text' } };
    return store(account, account.undamaged, state);
  }
  const damaged = ({ undamaged = {} }: Account) => damage(structuredClone(undamaged));
  const credit = (account: Account, state: Account['state']) =>
    store(account, { ...keyOf(account), ...account.item, credits: newNumber() }, state);
  /** A deliberate write that leaves exactly what the script left. */
  const spendAll = (account: Account) => store(account, damaged(account), 'doubtful');

  async function write(account: Account): Promise<void> {
    if (account.state === 'undone') return random.happens(0.5) ? spendAll(account) : credit(account, 'undone');
    if (account.state !== 'damaged') return;
    const kind = account.item ? random.pick(['credit', 'close', 'plan']) : 'credit';
    if (kind === 'credit') return credit(account, 'doubtful');
    if (kind === 'close') return store(account, undefined, 'doubtful');
    const tier = newNumber();
    account.undamaged = { ...account.undamaged, tier };
    return store(account, { ...account.item, tier }, 'damaged');
  }

  const skipped = new Set<string | undefined>();
  const description: Damage = (item) => (skipped.has(item['accountId']?.S) ? item : damage(item));
  async function runScriptBesideTraffic(): Promise<void> {
    for (const account of accounts) {
      const fate = random.happens(0.7) ? 'damaged' : random.pick(['skipped', 'credited', 'damaged and refilled']);
      if (account.item === undefined) await open(account, 'doubtful');
      else if (fate === 'skipped') skipped.add(account.id);
      else if (fate === 'credited') await credit(account, 'doubtful');
      else if (fate === 'damaged and refilled') await store(account, account.undamaged, 'doubtful');
      else await store(account, damaged(account), 'damaged');
      if (skipped.has(account.id) && random.happens(0.5)) await credit(account, 'doubtful');
    }
  }

  let isRacing = false;
  let wasResponseLost = false;
  async function commit(command: TransactWriteItemsCommand): Promise<unknown> {
    const account =
      accounts.find(({ id }) => JSON.stringify(command.input).includes(`"${id}"`)) ?? expect.unreachable();
    const race = isRacing ? random.pick(['none', 'write', 'write', 'other run', 'conflict', 'lost response']) : 'none';
    if (race === 'conflict') throw CONFLICT;
    if (race === 'other run') {
      isRacing = false;
      await incident.undo();
    }
    if (race === 'write' || race === 'other run') await write(account);

    const response = await stage.client.send(command);
    expect(account.state, `the state in which ${account.id} was overwritten`).toBe('damaged');
    Object.assign(account, { item: account.undamaged, state: 'undone' });
    wasResponseLost ||= race === 'lost response';
    if (race === 'lost response') throw LOST_RESPONSE;
    return response;
  }
  /** The embedded DynamoDB cannot delete a table and has no table IDs, so a reused name is an alias of a new table. */
  const aliases = new Map<string, string>();
  async function send(command: { readonly input: object }): Promise<unknown> {
    const input = Object(command.input);
    const correction = input.TransactItems?.at(-1);
    const request = correction?.Put ?? correction?.Update ?? input;
    request.TableName = aliases.get(request.TableName) ?? request.TableName;
    if (command instanceof TransactWriteItemsCommand) return commit(command);
    if (command instanceof DescribeTableCommand)
      return { Table: { ...(await stage.client.send(command)).Table, TableId: input.TableName } };
    // An eventually consistent read misses every write since the second copy.
    if (command instanceof GetItemCommand && input.TableName === 'accounts' && !input.ConsistentRead)
      input.TableName = 'after';
    return stage.client.send(command as never);
  }
  const incident = await anIncident({ ...stage, client: { send } }, 'accounts', description);

  for (const account of accounts) if (random.happens(0.9)) await open(account, 'intact');
  await incident.happen(runScriptBesideTraffic);

  return {
    having,
    async writeSome(): Promise<void> {
      for (const account of accounts) if (random.happens(0.25)) await write(account);
    },
    async undoWithRaces(): Promise<void> {
      isRacing = true;
      const error = await incident.undo().then(
        () => undefined,
        (error: unknown) => error,
      );
      isRacing = false;
      expect(error).toBe(wasResponseLost ? LOST_RESPONSE : undefined);
    },
    /** Runs the sample, and compares its list and the table with the model. */
    async undoAndCheck(options: Parameters<typeof incident.undo>[0] = {}): Promise<void> {
      const results = {
        damaged: options.apply === false ? 'to undo' : 'undone',
        undone: 'undone earlier',
        doubtful: 'REFUSED',
      };
      const expected = accounts.flatMap(({ id, state }) => (state === 'intact' ? [] : `${id} ${results[state]}`));

      const lines = (await incident.undo(options)).matchAll(/^\S+"(\w+)"\}\} ([\w ]+)/gm);

      expect(Array.from(lines, ([, id, result]) => `${id} ${result}`).sort()).toEqual(expected);
      expect(new Set(await incident.items())).toEqual(new Set(accounts.flatMap(({ item }) => (item ? [item] : []))));
    },
    /** Damages the logged keys in `table`, and replaces the copies. The log must only stop corrections of `accounts`. */
    async happenAgain(table: string): Promise<void> {
      aliases.set('before', 'before2').set('after', 'after2').set(table, 'accounts');
      const state = table === 'accounts' ? 'doubtful' : 'damaged';
      const logged = having('undone');
      for (const account of accounts)
        await (logged.includes(account) ? open(account, 'intact') : store(account, undefined, 'intact'));
      await incident.happen(async () => {
        for (const account of logged) await store(account, damaged(account), state);
      });
      for (const account of logged) if (random.happens(0.5)) await credit(account, 'doubtful');
    },
  };
}

describe.each(Object.entries(DAMAGES))('%s balances', (name, damage) => {
  it('are put back once if nobody else wrote them, and are otherwise kept and refused', async () => {
    const random = createRandom(`${process.env['SEED'] ?? 1} ${name}`);
    for (let n = 0; n < HISTORIES; n += 1) {
      const history = await createTestSystem(damage, random);
      await history.writeSome();
      await history.undoAndCheck({ apply: false });

      await history.undoWithRaces();
      await history.writeSome();
      await history.undoAndCheck();
      expect(history.having('damaged')).toEqual([]);

      const table = random.pick(['accounts', 'wallets']);
      await history.happenAgain(table);
      await history.undoAndCheck({ table });
    }
  });
});
