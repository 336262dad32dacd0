import { expect, it } from 'vitest';
import type { Handler, OrderRule } from '../../../lambda/oncehook.ts';
import { aLedger, credit, TENFOLD } from '../../support/history/a-bad-release.ts';

const naming =
  (name: string): Handler =>
  async (event, work) => {
    work.alsoOnce(name);
    await credit(10)(event, work);
  };

/** The release `bad` has applied `b1` and skipped three events as its twins. An earlier release has skipped one. */
async function withTwins() {
  const h = await aLedger();
  h.release('good', { on: { paid: naming('in_1') } });
  await h.pay('g1', 'g2');
  h.release('bad', { on: { paid: naming('cus_7') } });
  await h.pay('b1', 'b2', 'b3', 'b4');
  h.release('fixed', TENFOLD);
  return h;
}

it.each(['events repair tenfold', 'events replay --reason again'])(
  '%s counts the twins of the selected events, and still exits with 0',
  async (command) => {
    const h = await withTwins();

    const { code, notes } = await h.run(`${command} --source ledger --release bad --yes`);

    expect(notes).toMatch(/Not selected: at least 3 events .* events list --status superseded --stack/);
    expect(code).toBe(0);
  },
);

it.each(['b1', '--source ledger --release bad'])('events replay %s says when idempotency keys change', async (what) => {
  const h = await withTwins();

  const { notes } = await h.run(`events replay ${what} --reason again`);

  expect(notes).toContain('A key changes if you have renamed its step, or added, moved, changed or removed alsoOnce.');
});

it("a twin's preview warns that it is parked after the name's dedup window", async () => {
  const h = await aLedger();
  h.release('good', { on: { paid: naming('in_1') } });
  await h.pay('first');
  await h.passDays(3);
  await h.pay('twin');
  await h.passDays(12);

  const { notes } = await h.run('events replay twin --reason again --yes');
  await h.workAll();

  expect(notes).toContain('parked after the dedup window');
  expect(await h.balances()).toEqual({ first: 10 });
  expect(await h.json('inbox list')).toMatchObject([{ lastError: { name: 'LateTwin' } }]);
});

it("an ordered twin's preview warns that a newer event supersedes it, although its name is free", async () => {
  const h = await aLedger();
  const order: OrderRule = { resource: () => 'cus_7', sequence: ({ body }) => Object(body).version };
  h.release('good', { on: { paid: { handle: naming('in_1'), order }, updated: { handle: credit(1), order } } });
  await h.deliver('first', 'paid', { version: 1 }, 'ledger');
  await h.deliver('twin', 'paid', { version: 2 }, 'ledger');
  await h.deliver('newer', 'updated', { version: 3 }, 'ledger');
  await h.run('inbox clear also: in_1 --reason wrong --yes');

  const { notes } = await h.run('events replay twin --reason again --yes');
  await h.workAll();

  expect(await h.balances()).toEqual({ first: 10, newer: 1 });
  expect(notes).toContain('Its rule has order');
});

it('the question of a replay says that a twin is processed, once an earlier replay has applied it', async () => {
  const h = await withTwins();
  const question = async () =>
    (await h.run('events replay b2 --reason asking')).notes.match(/.*Replay ledger b2\?/)?.[0];
  expect(await question()).not.toContain('AGAIN');

  await h.run('events replay b2 --reason skipped --yes');
  await h.workAll();

  expect(await question()).toMatch(/already processed.*AGAIN/);
});

it('a repair does not count the twins of an event whose type it leaves out', async () => {
  const h = await withTwins();
  h.release('bad', { on: { refunded: naming('re_1') } });
  for (const id of ['r1', 'r2']) await h.deliver(id, 'refunded', {}, 'ledger');
  h.release('fixed', TENFOLD);

  const { notes } = await h.runInProject('events repair tenfold --source ledger --release bad --yes');

  expect(notes).toMatch(/Not selected: at least 3 events.*1 left out/s);
});
