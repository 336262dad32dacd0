import { describe, expect, it } from 'vitest';
import { searchEvents } from '../../../../../cli/console/search-events.ts';
import { createTestSystem } from '../../../../support/history/test-system.ts';

/** One event of the given type, followed by two probes. */
async function aProbedHistory(type = 'unhandled') {
  const h = await createTestSystem();
  await h.deliver('e1', type);
  for (const id of ['p1', 'p2']) await h.deliver(id, 'oncehook.doctor');
  return h;
}

describe("doctor's probes", () => {
  it.each([
    ['events list', ['e1']],
    ['events list --status ignored', ['e1']],
    ['events list --limit 1', ['e1']],
    ['events list --type oncehook.doctor', ['p2', 'p1']],
    ['events list --json', ['p2', 'p1', 'e1']],
  ])('are listed only by type or as JSON: %s prints %j', async (line, ids) => {
    const { printed } = await (await aProbedHistory()).run(line);

    expect(printed.flatMap((each) => /(?<=shop.)[ep]\d/.exec(each) ?? [])).toEqual(ids);
  });

  it("are left out of the console's list, but are found by ID", async () => {
    const { services } = await aProbedHistory();

    expect((await searchEvents(services, {})).events).toMatchObject([{ eventId: 'e1' }]);
    expect((await searchEvents(services, { q: 'p1' })).events).toMatchObject([{ eventId: 'p1' }]);
  });

  it('are not counted in the explanation of an empty list', async () => {
    const { printed, notes } = await (await aProbedHistory('paid')).run('events list --status ignored');

    expect(printed).toEqual([]);
    expect(notes).toMatch(/status: processed \(1\)$/m);
  });

  it('are listed if a handler ran for them', async () => {
    const h = await createTestSystem();
    h.deploy('oncehook.doctor');
    await h.deliver('p1', 'oncehook.doctor');

    expect((await h.run('events list')).printed.at(-1)).toMatch(/^processed .* shop p1 /);
  });
});
