/** PGlite is the judge: it runs each script, and the scanner must agree with what it did. */
import * as fc from 'fast-check';
import { afterAll, describe, expect, it } from 'vitest';
import { createEffects } from '../../../../lambda/extensions/postgres/transaction/effects.ts';
import { statementsOf } from '../../../../lambda/extensions/postgres/transaction/sql-text.ts';
import { startPglite } from '../../../support/pglite.ts';

const pglite = await startPglite();
afterAll(() => pglite.close());
await pglite.exec('create table orders (id int)');

async function rolledBack<T>(run: () => Promise<T>): Promise<T> {
  await pglite.exec('begin');
  return run().finally(() => pglite.exec('rollback'));
}

/** Text that would end or begin a string, a comment or a statement if it were outside its own. */
const texts = fc
  .array(fc.constantFrom(...`' " \\ ; -- /* */ $$ $É$ e' é ;commit;`.split(' '), ' ', '\n', '\r'), { maxLength: 5 })
  .map((parts) => parts.join(''));
const withoutMarks = texts.map((text) => text.replaceAll('*', ''));
const gaps = fc.oneof(
  fc.constantFrom(' ', '\n', '/**/'),
  fc.tuple(texts, fc.constantFrom('\n', '\r')).map(([text, end]) => `--${text.replace(/[\r\n]/g, '')}${end}`),
  fc.tuple(withoutMarks, withoutMarks).map(([inner, outer]) => `/* /* ${inner} */ ${outer} */`),
);

describe('statementsOf', () => {
  it.each([
    ['/* a /* b */ */ begin', ['begin']],
    ['select 1; /* a /* b */ */ commit', ['select 1', 'commit']],
    ['/* old: /* x */ ; commit; */ select 1', ['select 1']],
    ['select 1 as a$$; commit; select 1 as b$$', ['select 1 as a$$', 'commit', 'select 1 as b$$']],
    ['select $é$ $É$; end $é$', ['select']],
    ['-- a comment\rcommit', ['commit']],
    [String.raw`select name'\'; commit; select E'\';'`, ['select name', 'commit', 'select']],
    [
      'create function f() returns int begin atomic select 1; end; end',
      ['create function f() returns int begin atomic select 1; end', 'end'],
    ],
    ['create view v as select begin atomic from t; commit', ['create view v as select begin atomic from t', 'commit']],
  ])('splits %j', (sql, statements) => {
    expect(statementsOf(sql)).toEqual(statements);
  });

  it.each(["'", "e'", '"', '$$', '/* /* */'])('ends at an unclosed %s, which PostgreSQL rejects', (mark) => {
    expect(statementsOf(`select ${mark}; commit`)).toEqual(['select']);
  });

  it('reads an escape string of 12 MiB', () => {
    expect(statementsOf(`select E'${'a'.repeat(12 * 1024 * 1024)}'; commit`)).toEqual(['select', 'commit']);
  });

  it('finds the statements that PostgreSQL runs in generated SQL', async () => {
    const plain = texts.map((text) => `'${text.replaceAll("'", "''")}'`);
    const escaped = texts.map((text) => `'${text.replace(/['\\]/g, '\\$&')}'`);
    const values = fc.oneof(
      plain,
      plain.map((text) => `name${text}`),
      escaped.map((text) => `E${text}`),
      fc.tuple(escaped, escaped).map(([first, continued]) => `e${first}\n${continued}`),
      fc.tuple(fc.constantFrom('$é$', '$_1$'), texts).map(([tag, text]) => `${tag}${text} ${tag}`),
      texts.map((text) => `1 as "a${text.replaceAll('"', '""')}"`),
      fc.constantFrom('1 as a$$', '1 as é$b$', '$$;$$', 'case when true then 1 end'),
    );
    const selects = fc.tuple(gaps, values).map(([gap, value]) => `select${gap}${value}`);
    const statements = fc.oneof(
      { arbitrary: selects, weight: 4 },
      fc
        .tuple(fc.array(selects, { maxLength: 2 }), gaps)
        .map(([body, gap]) => `create or replace procedure p() begin${gap}atomic ${[...body, 'END'].join(';')}`),
      fc.constant('create or replace rule r as on delete to orders do (notify a; notify b)'),
    );
    const scripts = fc.array(fc.tuple(gaps, statements, fc.constantFrom(';', ';;')), { minLength: 1, maxLength: 4 });

    const property = fc.asyncProperty(scripts, async (script) => {
      const sql = script.flat().join('');

      const results = await rolledBack(() => pglite.exec(sql));

      expect(statementsOf(sql).map((statement) => statement.slice(0, 6))).toEqual(
        results.map(({ fields }) => (fields.length > 0 ? 'select' : 'create')),
      );
    });
    await fc.assert(property, { seed: 1, numRuns: 300 });
  });
});

describe('the callbacks of afterCommit', () => {
  /** Inserts a row, and registers a callback for it. */
  const ORDER = 'order';
  const FAIL = 'select 1 / 0';

  /** Sends the queries, and returns the rows that remain and the rows whose callback would run. */
  async function run(queries: readonly string[]) {
    const effects = createEffects(expect.unreachable, () => {}, true);
    const send = (sql: string) => effects.watch(() => pglite.exec(sql), sql);
    const rows = await rolledBack(async () => {
      for (const [id, sql] of queries.entries()) {
        if (sql === ORDER) {
          await send(`insert into orders values (${id})`);
          effects.callbacks.push({ run: () => id, isDropped: false });
        } else await send(sql).catch((error) => (sql.includes(FAIL) ? undefined : Promise.reject(error)));
      }
      return (await pglite.query<{ id: number }>('table orders order by id')).rows.map(({ id }) => id);
    });
    return { rows, callbacks: effects.callbacks.map((callback) => callback.run()), isStopped: !!effects.swallowed() };
  }

  it.each([
    [['savepoint s', ORDER, 'rollback to s; release s'], []],
    [['savepoint s -- optional', ORDER, '/* undo */ rollback to "s"'], []],
    [['savepoint "order-1"', ORDER, 'savepoint "line-1"', 'rollback to "order-1"'], []],
    [['savepoint s', ORDER, 'release s; savepoint s', 'rollback to s'], [1]],
    [['/* optional */ savepoint s', ORDER, FAIL, 'rollback to s'], []],
    [['savepoint s; select 1', ORDER, `savepoint s; ${FAIL}`, 'rollback to s'], [1]],
    [['savepoint s', ORDER, `rollback to s; savepoint t; ${FAIL}`, 'rollback to t'], []],
    [['savepoint s', ORDER, `${FAIL}; release s`, 'rollback to s'], []],
    [['savepoint s', ORDER, FAIL, `savepoint s; ${FAIL}`, 'rollback to s'], []],
    [['savepoint s', ORDER, `savepoint s; ${FAIL} +`, 'rollback to s'], []],
    [['savepoint s', ORDER, `savepoint s; ${FAIL}, 'O'Brien'`, 'rollback to s'], []],
    [['savepoint s', ORDER, `savepoint s; insert into orders ${FAIL}, 2`, 'rollback to s'], [1]],
    [['savepoint s', ORDER, `savepoint s; do $$ begin execute '${FAIL} +'; end $$`, 'rollback to s'], [1]],
  ])('after %j belong to the rows %j', async (queries, rows) => {
    expect(await run(queries)).toEqual({ rows, callbacks: rows, isStopped: false });
  });

  it('belong to the rows that remain after generated savepoint commands', async () => {
    const long = 'é'.repeat(31);
    // The spellings in each row name one savepoint, and no other row does.
    const spellings = [
      ['s', 'S', '"s"'],
      ['"S"'],
      ['é', '"é"'],
      ['É'],
      ['"a""b"'],
      ['"b"'],
      ['"a; b"'],
      ['savepoint', '"savepoint"'],
      [long, `${long}é`, `"${long}éa"`],
    ];
    const steps = fc.record({
      verb: fc.constantFrom(
        ORDER,
        ORDER,
        'savepoint',
        'SAVEPOINT',
        'release',
        'rollback to',
        'ROLLBACK WORK TO savepoint',
      ),
      choice: fc.nat(),
      spelling: fc.nat(),
      gap: gaps,
      isJoined: fc.boolean(),
    });

    const property = fc.asyncProperty(fc.array(steps, { minLength: 8, maxLength: 20 }), async (script) => {
      const queries: string[] = [];
      const open: (readonly string[])[] = [];
      for (const { verb, choice, spelling, gap, isJoined } of script) {
        const isNew = verb.toLowerCase() === 'savepoint';
        const names = isNew ? spellings[choice % spellings.length] : open[choice % open.length];
        if (verb === ORDER || names === undefined) {
          queries.push(ORDER);
          continue;
        }
        if (isNew) open.push(names);
        else open.splice(open.lastIndexOf(names) + (verb === 'release' ? 0 : 1));
        const earlier = isJoined && queries.at(-1) !== ORDER ? queries.splice(-1) : [];
        queries.push([...earlier, `${verb}${gap}${names[spelling % names.length]}${gap}`].join(';'));
      }

      const { rows, callbacks } = await run(queries);

      expect(callbacks).toEqual(rows);
    });
    await fc.assert(property, { seed: 1, numRuns: 150 });
  });
});
