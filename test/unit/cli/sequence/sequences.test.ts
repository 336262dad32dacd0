import { expect, it } from 'vitest';
import { decodeSource, encodeSource } from '../../../../lambda/authoring/source-snapshot.ts';
import { createTestSystem } from '../../../support/history/test-system.ts';

const RESET = 'sequence reset shop e6 --reason rollback --by ops --yes';

/** Blocks an ordered resource: a sequence of 50 was applied by mistake, so version 6 is superseded. */
async function frozen(isOff = false) {
  const h = await createTestSystem({ isOff });
  await h.deliver('e1', 'created', { version: 1 });
  h.deployOrdered('created', 'updated');
  // Encode and decode each source, because the real CLI reads sources only from their deployed snapshots.
  const deployed = [...((await h.deployment.sources()) ?? [])];
  h.deployment.sources = async () =>
    new Map(deployed.map(([name, source]) => [name, decodeSource(encodeSource(source)) ?? expect.fail()]));
  const deliver = (version: number) => h.deliver(`e${version}`, 'updated', { version });
  for (const version of [4, 50, 6]) await deliver(version);
  return { ...h, deliver };
}

it.each(['events', 'inbox'])(
  "%s show prints the event's sequence, the stored sequence and the event that set it",
  async (command) => {
    const h = await frozen();

    expect((await h.run(`${command} show shop e6`)).printed.join()).toContain(
      'its sequence is 6, but shop#cus_7 was at 50, set by shop e50',
    );
    expect(await h.json(`${command} show shop e6`)).toMatchObject([
      { supersededBy: [{ key: 'shop#cus_7', sequence: '6', lastSequence: '50', holder: 'shop#e50' }] },
    ]);
  },
);

it("a replay is applied after sequence reset, and the reset's audit record is kept", async () => {
  const h = await frozen();

  expect(await h.json(RESET)).toMatchObject([{ kind: 'reset', from: '50', to: '6' }]);
  await h.run('events replay shop e6 --reason rollback --yes');
  await h.workAll();
  await h.deliver(7);

  expect(await h.json('events show shop e6')).toMatchObject([{ status: 'processed', supersededBy: [] }]);
  expect((await h.run('sequence show shop cus_7')).printed).toEqual([
    'shop#cus_7 is at 7 in DynamoDB, set by shop e7',
    expect.stringMatching(/reset from 50 to 6 at .* by ops: rollback$/),
  ]);
});

it('sequence show mentions the table of SQL handlers only if DynamoDB may not hold the current position', async () => {
  const h = await frozen();
  const notesOf = async (resource: string) => (await h.run(`sequence show shop ${resource}`)).notes;

  expect(await notesOf('cus_7')).not.toContain('oncehook_sequences');
  expect(await notesOf('cus_8')).toContain('oncehook_sequences');

  await h.run(RESET);
  expect(await notesOf('cus_7')).not.toContain('oncehook_sequences');

  const row = (await h.stage.items('inbox')).find(({ id }) => id === 'shop#e6');
  await h.stage.put('inbox', { ...row, store: 'postgres' });
  expect(await notesOf('cus_7')).toContain('oncehook_sequences');
});

it('sequence reset works when history is off, and suggests inbox clear', async () => {
  expect(await (await frozen(true)).run(RESET)).toMatchObject({
    code: 0,
    notes: expect.stringContaining('oncehook inbox clear shop e6'),
  });
});

it('inbox clear says that a reset must come first, and a later reset says how to continue', async () => {
  const h = await frozen();

  const cleared = await h.run('inbox clear shop e6 --reason test --yes');

  expect(cleared.notes).toContain('before you clear or replay it: npx oncehook sequence reset');
  expect((await h.run(RESET)).notes).toContain('Reset the sequence once the event has been superseded again');
});

it.each([
  ['sequence reset shop e6 --yes', '--reason'],
  ['sequence reset shop e6 --reason test', 'Nothing was changed'],
  ['sequence reset shop e50 --reason test --yes', 'No sequence is recorded'],
  ['sequence reset lock: cus_7 --reason test --yes', 'serialize locks'],
  ['sequence show shop cus_8', 'no sequence shop#cus_8'],
])('the command "%s" fails and leaves the sequence unchanged', async (command, message) => {
  const h = await frozen();

  expect(await h.run(command)).toMatchObject({ code: 1, notes: expect.stringContaining(message) });
  expect(await h.stage.items('sequences')).toMatchObject([{ lastSequence: 50 }]);
});

it.each(['before', 'during'])(
  'sequence reset fails if a newer event advanced the sequence %s the command',
  async (when) => {
    const h = await frozen();
    const sequences = await h.deployment.sequences();
    if (when === 'before') await h.deliver(60);
    h.deployment.sequences = async () => ({
      ...sequences,
      reset: (...args) => h.deliver(60).then(() => sequences.reset(...args)),
    });

    expect(await h.run(RESET)).toMatchObject({ code: 1, notes: expect.stringContaining('has moved') });
    expect(await h.stage.items('sequences')).toMatchObject([{ lastSequence: 60 }]);
  },
);

it.each(['events replay', 'inbox clear'])(
  '%s warns that an ordered event may be superseded instead of applied',
  async (command) => {
    const { notes } = await (await frozen()).run(`${command} shop e4 --reason test`);

    expect(notes).toContain('superseded and write NOTHING');
    expect(notes).not.toContain('made again');
  },
);

it('events backfill warns before it queues events whose rule has the order option', async () => {
  const h = await frozen();

  expect((await h.run('events backfill --type created')).notes).toContain('order applies to 1 event,');
  expect(h.queued()).toEqual([]);
});
