import { describe, expect, it } from 'vitest';
import { aHistory } from './a-history.ts';

const REPLAY = 'events replay shop e1 --reason wrong --yes';

async function anAppliedEvent(release: string | undefined) {
  const h = await aHistory();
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

    await h.run(REPLAY);

    expect([(await h.row())?.status, (await h.row())?.application]).toEqual(['cleared', undefined]);
  });
});
