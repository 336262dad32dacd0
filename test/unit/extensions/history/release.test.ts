import { describe, expect, it } from 'vitest';
import { toIso } from '../../../../lambda/core/time.ts';
import { createTestSystem } from '../../../support/history/test-system.ts';

const REPLAY = 'events replay shop e1 --reason wrong --yes';

async function anAppliedEvent(release: string | undefined) {
  const h = await createTestSystem();
  h.setRelease(release);
  await h.deliver('e1');
  const row = async () => (await h.services.inbox.read('shop#e1'))?.row;
  return { ...h, row, at: h.clock.now() };
}

describe("an inbox row's application", () => {
  it.each(['v1', undefined])('has the token, time and release %s of its commit, also once cleared', async (release) => {
    const h = await anAppliedEvent(release);
    const application = { token: (await h.row())?.claimToken, at: h.at, release };
    expect((await h.row())?.application).toEqual(application);

    h.clock.advance(1000);
    await h.run(REPLAY);

    expect(await h.row()).toMatchObject({ status: 'cleared', application });
  });

  it.each(['v2', undefined])('has the release %s of a replay, and not the one before it', async (release) => {
    const h = await anAppliedEvent('v1');
    h.setRelease(release);
    h.clock.advance(1000);

    await h.run(REPLAY);
    await h.workAll();

    expect((await h.row())?.application).toEqual({ token: (await h.row())?.claimToken, at: h.clock.now(), release });
  });

  it('is absent after a replay has failed, even if the row is cleared again', async () => {
    const h = await anAppliedEvent('v1');
    h.deployFailing('paid');
    await h.run(REPLAY);
    await h.workAll();
    expect([(await h.row())?.status, (await h.row())?.application]).toEqual(['failed', undefined]);

    await h.run(`${REPLAY} --reason again`);

    expect([(await h.row())?.status, (await h.row())?.application]).toEqual(['cleared', undefined]);
  });
});

describe('events list', () => {
  it('selects by the release and the time that applied an event, not by its receipt', async () => {
    const h = await anAppliedEvent('v1');
    await h.deliver('e2', 'paid', {}, 'queued');
    await h.deliver('e3', 'failing');
    h.clock.advance(1000);
    h.setRelease('v2');
    await h.work();
    const ids = async (filter: string) => (await h.json(`events list ${filter}`)).map(({ eventId }) => eventId);

    expect(await ids('--release v1')).toEqual(['e1']);
    expect(await ids('--release v2')).toEqual(['e2']);
    expect(await ids(`--applied-after ${toIso(h.clock.now())}`)).toEqual(['e2']);
    expect(await ids(`--applied-before ${toIso(h.at)}`)).toEqual(['e1']);
    expect((await h.run('events list --release v2')).printed[1]).toMatch(/release v2$/);
    expect((await h.run('events show e1')).printed).toContain('  release     v1');
  });

  it('rejects a period of application that ends before it starts', async () => {
    const h = await createTestSystem();

    const { code, notes } = await h.run('events list --applied-after 2026-12-02 --applied-before 2026-12-01');

    expect([code, notes]).toEqual([1, expect.stringContaining('ends before it starts')]);
  });
});
