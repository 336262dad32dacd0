import { describe, expect, it } from 'vitest';
import { HISTORY } from '../../../../../lambda/contract.ts';
import { toIso } from '../../../../../lambda/core/time.ts';
import { aBadRelease, aLedger, TENFOLD } from '../../../../support/history/a-bad-release.ts';
import { createTestSystem } from '../../../../support/history/test-system.ts';

/** One processed, ignored, failed and parked event, and a deployed repair. */
async function aMixedHistory() {
  const h = await aLedger();
  h.release('e8fdf9e2');
  await h.pay('e1');
  for (const type of ['unhandled', 'failing', 'broken']) await h.deliver(type, type);
  h.release('fixed', TENFOLD);
  return h;
}

describe('a filter that matches nothing', () => {
  it.each([
    ['events repair tenfold --release e8fdf9 --yes', 'release: e8fdf9e2 (1)'],
    ['events replay --source ledger --release e8fdf9 --reason again --yes', 'release: e8fdf9e2 (1)'],
    ['events list --release e8fdf9 --json', 'release: e8fdf9e2 (1)'],
    ['events list --tag cus_8', 'tag: cus_7 (4)'],
    ['events list --source stripe', 'source: shop (3), ledger (1)'],
    ['events list --status superseded', 'status: failed (1), ignored (1), parked (1), processed (1)'],
    ['events retry --type fail --yes', 'type: failing (1)'],
    ['events park --source ledger --yes', 'source: shop (1)'],
    ['events backfill --type unhand --yes', 'type: unhandled (1)'],
    ['events erase --type pai --reason request --yes', 'type: paid (1), broken (1), failing (1), unhandled (1)'],
    ['dlq list --type broke', 'type: broken (1)'],
    ['dlq redrive --because crashes', 'reason: permanent (1)'],
    ['dlq discard --source ledger --reason test --yes', 'source: shop (1)'],
    ['inbox list --source ledger', 'source: shop (2)'],
    ['inbox list --all --status cleared --yes', 'status: failed (1), parked (1), processed (1)'],
  ])('%s names the values that exist, and succeeds', async (line, values) => {
    const h = await aMixedHistory();

    const { code, printed, notes } = await h.run(line);

    expect([code, printed]).toEqual([0, []]);
    expect(notes).toContain('Nothing matches');
    expect(notes.split('\n')).toContain(`  ${values}`);
  });

  it('does not deny that a tag exists if only the status excludes its events', async () => {
    const h = await createTestSystem();
    await h.deliver('e1');

    const { notes } = await h.run('events park --tag cus_7 --yes');

    expect(notes).toContain('No failed events match.');
    expect(notes).not.toContain('Nothing matches');
  });

  it('names the period that has events', async () => {
    const h = await createTestSystem();
    await h.deliver('e1');
    const first = toIso(h.clock.now());
    await h.deliver('e2');

    const { notes } = await h.run('events list --to 2020-01-01');

    expect(notes).toContain(`  time of receipt: ${first} to ${toIso(h.clock.now())}`);
  });

  it("does not put other customers' tags in the output of an erasure", async () => {
    const h = await aMixedHistory();

    const { notes } = await h.run('events erase --tag cus_8 --reason request --yes');

    expect(notes).toContain('Nothing matches this tag.');
    expect(notes).not.toContain('cus_7');
  });

  it('reads at most one page more, and shows ten values', async () => {
    const h = await createTestSystem();
    await h.deliverBatch(Array.from({ length: 101 }, (_, n) => ({ id: `e${n}`, type: 'paid', customer: `cus_${n}` })));
    await h.workAll();

    const { notes } = await h.run('events list --tag nobody');

    expect(notes).toMatch(/Among the 100 events that were read:\n {2}tag: (cus_\d+ \(1\), ){10}and 90 more/);
  });
});

it.each([
  'events list --type paid',
  'events backfill --source shop --yes',
  'dlq list --source shop',
  'inbox list --source shop',
  'events retry --all --yes',
])('%s, which selects something, reports no mismatch', async (line) => {
  const h = await aMixedHistory();

  expect((await h.run(line)).notes).not.toContain('Nothing matches');
});

it.each([
  'events list',
  'events retry --yes',
  'events park --reason wrong --yes',
  'events backfill --yes',
  'events repair tenfold --release bad --yes',
  'events replay --release bad --reason again --yes',
  'events erase --reason asked --yes',
])('%s says on standard error how many events have no tags, if any have none', async (line) => {
  const h = await aBadRelease();
  const count = 'Events without tags';
  expect((await h.run(`${line} --source ledger --tag cus_8`)).notes).not.toContain(count);
  h.release('bad', { tags: () => [] });
  await h.pay('untagged');
  h.release('fixed', TENFOLD);

  const { code, notes, printed } = await h.run(`${line} --source ledger --tag cus_7 --json`);

  expect([code, notes, printed.join()]).toEqual([
    0,
    expect.stringContaining(count),
    expect.not.stringContaining(count),
  ]);
  expect((await h.run(`${line} --source ledger`)).notes).not.toContain(count);
});

it.each(['events list', 'events erase --reason asked --yes', 'dlq list'])(
  '%s --tag counts the untagged events that its other filters leave, except erased ones and probes',
  async (line) => {
    const h = await createTestSystem({ tags: () => [] });
    for (const id of ['e1', 'e2', 'erased']) await h.deliver(id);
    await h.deliver('probe', 'oncehook.doctor');
    await h.deliver('e3', 'paid', {}, 'lenient');
    await h.deliver('e4', 'invoice.paid', { data: { object: { customer: 'cus_8' } } }, 'stripe');
    await h.run('events erase shop erased --reason asked --yes');

    expect((await h.run(`${line} --tag cus_7`)).notes).toContain('which --tag cannot find: 3 of 4.');
    expect((await h.run(`${line} --tag cus_7 --source shop`)).notes).toContain('which --tag cannot find: 2 of 2.');
  },
);

it('still searches by tag if the events without tags cannot be counted', async () => {
  const h = await createTestSystem();
  await h.deliver('e1');
  h.stage.intercept(({ input }) =>
    Object(input).IndexName === HISTORY.timeIndex ? { before: new Error('unavailable') } : undefined,
  );

  const { code, printed, notes } = await h.run('events list --tag cus_7 --json');

  expect([code, printed.length, notes]).toEqual([0, 1, expect.stringContaining('A search by tag misses')]);
});
