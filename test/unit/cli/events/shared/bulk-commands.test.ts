import { describe, expect, it } from 'vitest';
import { createTestSystem } from '../../../../support/history/test-system.ts';

async function withIgnored(count: number) {
  const h = await createTestSystem();
  for (let n = 1; n <= count; n += 1) await h.deliver(`e${n}`, 'new');
  h.deploy('new');
  return h;
}

const previewedIds = (notes: string) => [...notes.matchAll(/^ignored .* shop (\w+) \(new\)/gm)].map(([, id]) => id);

describe.each(['events backfill', 'events erase --reason request --tag cus_7'])('%s', (command) => {
  it.each([
    [20, undefined],
    [21, '… and 1 more'],
  ])('previews 20 of %i events before it asks, and counts the others', async (count, more) => {
    const h = await withIgnored(count);

    const { code, notes } = await h.run(command);

    expect([code, previewedIds(notes).length, /^… .*/m.exec(notes)?.[0]]).toEqual([1, 20, more]);
  });
});

describe('events backfill', () => {
  it('previews only the oldest events within --limit', async () => {
    const h = await withIgnored(3);

    expect(previewedIds((await h.run('events backfill --limit 2')).notes)).toEqual(['e1', 'e2']);
  });

  it.each([
    ['--rate 2', 1000],
    ['--limit 3', 0],
  ])('with %s, queues three events in %i ms', async (flags, elapsedMs) => {
    const h = await withIgnored(3);
    const startedAt = h.clock.now();

    const printed = await h.json(`events backfill --yes ${flags}`);

    expect(printed).toEqual(['e1', 'e2', 'e3'].map((eventId) => ({ kind: 'queued', source: 'shop', eventId })));
    expect(h.clock.now() - startedAt).toBe(elapsedMs);
  });

  it('does not replace an event that was applied during the confirmation with one that it did not preview', async () => {
    const h = await withIgnored(2);
    const operator = h.operate();
    async function ask(): Promise<string> {
      await h.deliver('e1', 'new');
      await h.deliver('late', 'other');
      h.deploy('new', 'other');
      return 'y';
    }
    Object.assign(operator.context.terminal, { isInteractive: true, ask });

    const code = await operator.run('events', 'backfill');

    expect([code, operator.printed]).toEqual([0, ['shop e2  queued']]);
    expect(operator.noted.at(-1)).toBe('No longer eligible: 1 event.');
  });

  it('counts every eligible event in the warning about order, even beyond --limit', async () => {
    const h = await withIgnored(3);
    h.deployOrdered('new');

    expect((await h.run('events backfill --limit 1')).notes).toContain('order applies to 3 events,');
  });

  it('exits with 0 if Ctrl-C arrives during the last event', async () => {
    const h = await withIgnored(1);
    const operator = h.operate();
    h.queues.before = () => operator.interruption.abort();

    expect(await operator.run('events', 'backfill', '--yes')).toBe(0);
  });
});

it('events retry queues nothing more after a Ctrl-C that arrives while it waits for --rate', async () => {
  const h = await createTestSystem();
  for (const id of ['e1', 'e2', 'e3']) await h.deliver(id, 'failing');
  const operator = h.operate();
  const sleep = async () => operator.interruption.abort();
  Object.assign(operator.context, { clock: { ...h.clock, sleep } });

  const code = await operator.run('events', 'retry', '--all', '--rate', '1', '--yes');

  expect([code, ...operator.noted.slice(-2)]).toEqual([
    2,
    'Interrupted. Run the command again to continue.',
    '1 event queued.',
  ]);
});

it.each([
  [true, [], 20],
  [true, ['--json'], 21],
  [false, [], 21],
])(
  'with output to a terminal %s and the flags %j, prints a line for %i of 21 events',
  async (isOutputTerminal, flags, count) => {
    const h = await withIgnored(21);
    const operator = h.operate();
    Object.assign(operator.context.terminal, { isOutputTerminal });

    await operator.run('events', 'backfill', '--yes', ...flags);

    expect([operator.printed.length, operator.noted.at(-1)]).toEqual([count, '21 events queued.']);
    expect(operator.noted.includes('From here on, only skipped events are listed.')).toBe(count === 20);
  },
);
