import { describe, expect, it } from 'vitest';
import { days } from '../../../../../../lambda/core/time.ts';
import { CONFIG } from '../../../../../support/config.ts';
import { aParkedReceipt, DISCARD, ID, PARK, REDRIVE } from '../../../../../support/history/a-parked-receipt.ts';

describe('a parked message whose dead letter has expired', () => {
  async function aLostReceipt(age = 15) {
    const m = await aParkedReceipt();
    await m.passDays(age);
    for (const { id } of m.queues.messages(CONFIG.outboxDlqUrl)) m.queues.delete(CONFIG.outboxDlqUrl, id);
    return m;
  }

  it.each([[[]], [[PARK]]])('is listed and can be discarded, after %j', async (lines) => {
    const { run, json } = await aLostReceipt();
    for (const line of lines) await run(line);

    expect((await run('dlq list --queue outbox')).printed[1]).toContain('payload gone: cannot be redriven');
    expect(await json('dlq list --queue outbox')).toMatchObject([{ id: ID, body: { gone: true } }]);
    expect(await run(DISCARD)).toMatchObject({ code: 0, notes: expect.stringMatching(/1 discarded\.?$/) });
    expect(await json('dlq list --queue outbox')).toEqual([]);
    expect((await run(`inbox show outbox: ${ID}`)).printed[1]).toContain('discarded');
  });

  it('is never redriven, and has no body to show', async () => {
    const { run, inQueue } = await aLostReceipt();

    expect([await run(REDRIVE), inQueue('outbox')]).toMatchObject([{ code: 0, printed: [] }, []]);
    expect((await run(`dlq show ${ID} --queue outbox --body`)).notes).toContain('payload is gone');
  });

  it('is not listed before 14 days have passed', async () => {
    expect(await (await aLostReceipt(13)).json('dlq list --queue outbox')).toEqual([]);
  });

  it('is not listed while its redrive waits', async () => {
    const m = await aParkedReceipt();
    m.clock.advance(days(13));
    await m.run(REDRIVE);
    m.clock.advance(days(2));
    for (const { id } of m.queues.messages(CONFIG.outboxDlqUrl)) m.queues.delete(CONFIG.outboxDlqUrl, id);

    expect(await m.json('dlq list --queue outbox')).toEqual([]);
  });
});
