import { describe, expect, it } from 'vitest';
import { sizeOfItem } from '../../../../../lambda/core/encoding/attribute-size.ts';
import { encodeStepRecord } from '../../../../../lambda/core/inbox/step-record.ts';
import { toIso } from '../../../../../lambda/core/time.ts';
import { aLedger, aStepOfABadRelease } from '../../../../support/history/a-bad-release.ts';

const REPAIR = 'events repair tenfold --source ledger --release bad --yes';
const REPLAY = 'events replay --source ledger --release bad --reason again --yes';

describe('an event with a step result of the selected release', () => {
  it.each([REPAIR, REPLAY])('is unfinished for %s, and not checked once another release commits it', async (line) => {
    const h = await aStepOfABadRelease();

    const before = await h.run(line);
    await h.retry();
    const after = await h.run(line);

    expect([before.code, before.notes]).toEqual([0, expect.stringContaining('0 done, 1 unfinished, 0 not checked')]);
    expect([after.code, after.printed]).toEqual([2, []]);
    expect(after.notes).toContain('0 done, 0 unfinished, 1 not checked');
    expect(after.notes).toContain('Not checked: ledger e1');
  });

  it('is repaired like any other if that release commits it too', async () => {
    const h = await aStepOfABadRelease();
    h.setRelease('bad');
    await h.retry();

    const { code, printed } = await h.run(REPAIR);

    expect([code, printed]).toEqual([0, ['ledger e1  repair queued']]);
    expect(JSON.stringify(await h.stage.items('inbox'))).not.toContain('stepReleases');
  });

  it('is done once it has been repaired under the release that committed it', async () => {
    const h = await aStepOfABadRelease();
    await h.retry();
    await h.run('events repair tenfold --release fixed --accept-warnings --yes');
    await h.workAll();

    const { code, notes } = await h.run(REPAIR);

    expect([code, notes]).toEqual([0, expect.stringContaining('1 done, 0 unfinished, 0 not checked')]);
  });

  it('is no longer reported once a replay has run the step again', async () => {
    const h = await aStepOfABadRelease();
    await h.retry();
    await h.run('events replay e1 --reason again --yes');
    await h.workAll();

    expect((await h.run(REPAIR)).code).toBe(0);
  });
});

it("a step's release does not count toward the 32 KB of results", async () => {
  const h = await aLedger();
  const room = 32_768 - sizeOfItem({ grant: encodeStepRecord({ value: '', finishedAt: toIso(h.clock.now()) }) });
  h.release('r'.repeat(64), {
    on: { paid: async ({ id }, work) => void (await work.step('grant', async () => 'x'.repeat(room + Number(id)))) },
  });

  await h.pay('0', '1');

  expect(h.parked().map(({ eventId }) => eventId)).toEqual(['1']);
});
