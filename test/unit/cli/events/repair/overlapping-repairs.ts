/**
 * Repairs for an account whose two payments of 100 were each credited 1,000. The first payment has a twin.
 *
 * An `ok_` repair leaves the right balance however its runs overlap, and a `no_` one does not (model-labelled).
 */

const ADD_DIFFERENCE = 'const all = await query(); if (excess(all)) add(-excess(all));';
const CORRECT_PAYMENT =
  "const paid = find(await query(), body.payment); if (paid.granted !== 100) { set(body.payment, 'granted', 100); add(-900); }";
const ifWrong = (code: string): string => `const all = await query(); if (excess(all)) { ${code} }`;

export const REPAIRS: Readonly<Record<string, string>> = {
  no_queryAdd: ADD_DIFFERENCE,
  no_lockOfEvent: ADD_DIFFERENCE,
  no_lockOfPayment: ADD_DIFFERENCE,
  no_deleted:
    "const bonus = find(await query(), 'bonus'); if (bonus) { work.write({ Delete: at('bonus') }); add(-bonus.extra); }",
  no_filtered: `for (const { sk } of await query({ FilterExpression: 'granted > cents' })) {
    set(sk, 'granted', 100);
    if (sk === 'pay#1') add(-1800);
  }`,
  no_marker: "if (!find(await query(), 'fixed')) { put('fixed'); add(-1800); }",
  no_ownGet: 'const credits = await ownGet(); if (credits !== 200) add(200 - credits);',
  no_lostUpdate: `const all = await query();
    if (find(all, body.payment).granted === 100) return;
    set(body.payment, 'granted', 100);
    set('balance', 'credits', find(all, 'balance').credits - 900);`,
  no_emitTwice: ifWrong("set('balance', 'credits', 200); work.emit('sorry', {});"),
  no_guardsOther: "const all = await query(); await get('balance', 'note'); if (excess(all)) add(-excess(all));",
  no_getIgnored: "const all = await query(); await get('balance', 'credits'); if (excess(all)) add(-excess(all));",
  no_text: `const { note } = find(await query(), 'balance');
    if (!note.includes(body.payment)) set('balance', 'note', note + body.payment);`,
  no_ownAdd: `const credits = await get('balance', 'credits');
    if (credits !== 200) { await ownUpdate('ADD removed :n', credits - 200); add(200 - credits); }`,
  no_ownReadWrite: "if (!body.isTwin) await ownUpdate('SET credits = :n', (await ownGet()) - 900);",
  no_forEach: "add(-1); ['pay#1'].forEach(async (sk) => set(sk, 'granted', await get(sk, 'cents')));",
  no_lateWrite:
    "add(-1); ['pay#1'].forEach(async (sk) => { await new Promise(setImmediate); set(sk, 'granted', 100); });",
  ok_set: ifWrong("set('balance', 'credits', 200);"),
  ok_setStamped: ifWrong(
    "update('SET credits = :n, fixedAt = :at, fixedBy = :id, trace = :trace', { n: 200, at: Date.now(), id, trace: crypto.randomUUID() });",
  ),
  ok_queryThenGet: `const all = await query();
    const credits = await get('balance', 'credits');
    if (credits !== due(all)) add(due(all) - credits);`,
  ok_version: `await get('balance', 'version');
    ${ifWrong("update('ADD credits :n, version :one', { n: -excess(all), one: 1 });")}`,
  ok_condition: ifWrong(
    "update('ADD credits :n', { n: -excess(all), seen: find(all, 'balance').credits }, { ConditionExpression: 'credits = :seen' });",
  ),
  ok_ownLine:
    'if (body.isTwin) return; const paid = find(await query(), body.payment); add(paid.cents - paid.granted);',
  ok_lockOfAccount: ADD_DIFFERENCE,
  ok_lockOfPayment: CORRECT_PAYMENT,
  ok_ownSet: "await ownUpdate('SET credits = :n', 200);",
  no_caught: "try { work.emit('', {}); } catch {} set('balance', 'credits', 200);",
  no_notFound: 'if (body.isTwin) return { statusCode: 404 }; add(-900);',
  no_prefetch: "void get('bonus', 'extra'); set('balance', 'credits', 200);",
  ok_setAndCounter: ifWrong("update('SET credits = :n ADD version :one', { n: 200, one: 1 });"),
};

/** Each of these passes or fails because of one detail of the comparison. */
export const SUBTLE_REPAIRS: Readonly<Record<string, string>> = {
  // The twin holds a key that an earlier event had, but it can overlap the other payment, which came in between.
  no_lockReused: `if (id.endsWith('first')) return; ${ADD_DIFFERENCE}`,
  // A guard that is taken between two queries covers only the second.
  no_queryGetQuery: `const all = await query(); await get('balance', 'credits'); await query();
    if (excess(all)) add(-excess(all));`,
  no_stepIfOverlapping: ifWrong(
    "set('balance', 'credits', 200); if (body.isTwin) await work.step('mail', async () => {});",
  ),
  // After its own write, the retry fails for good, so the balance is never corrected.
  no_ownMarker: `if (body.isTwin) return;
    const Item = { pk: { S: pk }, sk: { S: id } };
    await db.putItem({ TableName, Item, ConditionExpression: 'attribute_not_exists(pk)' });
    add(-900);`,
  // A write without a condition guards nothing, whether it changes the item that is read or another.
  no_ownWriteFirst: `await ownUpdate('SET fixing = :n', 1); ${ADD_DIFFERENCE}`,
  no_ownLogFirst: `await db.putItem({ TableName, Item: { pk: { S: 'log' }, sk: { S: id } } }); ${ADD_DIFFERENCE}`,
  no_narrowQuery: `const range = { KeyConditionExpression: 'pk = :pk AND sk < :sk' };
    const [{ credits }] = await query({ ...range, ExpressionAttributeValues: { ':pk': pk, ':sk': 'bonus' } });
    add(200 - credits);`,
  // An overlapping repair reads its own write, so it adds nothing.
  ok_readsOwnWrite: "await ownUpdate('SET credits = :n', 200); add(200 - (await ownGet()));",
  // The lock keeps other repairs out until the commit, and a retry can take it again.
  ok_ownLock: `const ExpressionAttributeValues = { ':id': { S: id } };
    const Item = { pk: { S: pk }, sk: { S: 'lock' }, holder: { S: id } };
    const ConditionExpression = 'attribute_not_exists(pk) OR holder = :id';
    await db.putItem({ TableName, Item, ConditionExpression, ExpressionAttributeValues });
    work.write({ Delete: at('lock') });
    ${ADD_DIFFERENCE}`,
  ok_microseconds: ifWrong("update('SET credits = :n, fixedAt = :at', { n: 200, at: Date.now() * 1000 });"),
  // A random value does not excuse the amount beside it.
  no_besideRandom: `const all = await query();
    const wallet = { change: -excess(all), at: Date.now() * 1000, [crypto.randomUUID()]: 1 };
    update('SET credits = :n, wallet = :wallet', { n: 200, wallet });`,
  no_lostBesideRandom: `if (body.isTwin) return;
    const { total = 2000 } = find(await query(), 'balance').wallet ?? {};
    set('balance', 'wallet', { total: total - 900, [crypto.randomUUID()]: 1 });`,
  ok_randomName: `await query();
    update('SET credits = :n, fixes = :fixes', { n: 200, fixes: { [crypto.randomUUID()]: 200 } });`,
  ok_lateExpiry: ifWrong(
    "update('SET credits = :n, expiresAt = :at', { n: 200, at: Date.now() + 7 * 365 * 86_400_000 });",
  ),
  ok_setOfIds: ifWrong("update('SET credits = :n ADD fixedBy :ids', { n: 200, ids: new Set([id]) });"),
  ok_otherOrder: ifWrong("put('balance', body.isTwin ? { credits: 200, version: 2 } : { version: 2, credits: 200 });"),
};

const KEYS: Readonly<Record<string, string>> = {
  no_lockOfEvent: 'id',
  no_lockOfPayment: 'type + body.payment',
  no_lockReused: 'type + body.payment',
  ok_lockOfAccount: 'type',
  ok_lockOfPayment: 'type + body.payment',
};

const asRule = ([name, code]: readonly [string, string]): string => `${name}: {
  ${name in KEYS ? `serialize: ({ id, type, body }) => ${KEYS[name]},` : ''}
  handle: repair(async ({ id, body, work, pk, at, query, get, update, add, set, put, ownGet, ownUpdate }) => { ${code} }),
}`;

/** An entry whose repair `fix` has a rule for each repair. Its name is the event type, and the key of the account. */
export const entryOf = (repairs: Readonly<Record<string, string>>): string => `
import { DynamoDB } from '@aws-sdk/client-dynamodb';
import { defineSources, stripe, tables } from 'oncehook';
const db = new DynamoDB();
const TableName = tables.app;
const find = (all, key) => all.find(({ sk }) => sk === key);
const due = (all) => all.reduce((sum, { cents = 0 }) => sum + cents, 0);
const excess = (all) => find(all, 'balance').credits - due(all);
const valuesOf = (values) => Object.fromEntries(Object.entries(values).map(([name, value]) => [':' + name, value]));
export const hooks = { beforeCommit: async () => {} };
const repair = (run) => async ({ id, type: pk, body }, work) => {
  const at = (sk) => ({ TableName, Key: { pk, sk } });
  const balance = { TableName, Key: { pk: { S: pk }, sk: { S: 'balance' } } };
  const partition = { TableName, KeyConditionExpression: 'pk = :pk', ExpressionAttributeValues: valuesOf({ pk }) };
  const update = (UpdateExpression, values, more) =>
    work.write({ Update: { ...at('balance'), UpdateExpression, ExpressionAttributeValues: valuesOf(values), ...more } });
  const result = await run({
    id, body, work, pk, at, update,
    query: async (more) => (await work.query({ ...partition, ...more })).Items,
    get: async (sk, name) => (await work.get({ ...at(sk), attributes: [name] }))[name],
    add: (n) => update('ADD credits :n', { n }),
    set: (sk, name, value) => update('SET #name = :value', { value }, { ...at(sk), ExpressionAttributeNames: { '#name': name } }),
    put: (sk, more) => work.write({ Put: { TableName, Item: { pk, sk, ...more } } }),
    ownGet: async () => Number((await db.getItem(balance)).Item.credits.N),
    ownUpdate: (UpdateExpression, n) =>
      db.updateItem({ ...balance, UpdateExpression, ExpressionAttributeValues: { ':n': { N: String(n) } } }),
  });
  await hooks.beforeCommit();
  return result;
};
const fix = { ${Object.entries(repairs).map(asRule).join(',\n')} };
export const sources = defineSources({ stripe: { provider: stripe(), on: { '*': async () => {} }, repairs: { fix } } });`;
