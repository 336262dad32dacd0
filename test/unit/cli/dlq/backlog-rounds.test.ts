import { describe, expect, it } from 'vitest';
import { countRounds } from '../../../support/count-rounds.ts';
import { aStoppedBacklog } from '../../../support/history/a-stopped-backlog.ts';

const ID = 'ledger#e1#7';

describe('a backlog of 300 held messages', () => {
  it('is listed in a tenth of a round for each message', async () => {
    const m = await aStoppedBacklog(300, 'held');

    const { result, rounds } = await countRounds(() => m.run('dlq list --json'));

    expect(new Set(result.printed).size).toBe(300);
    expect(rounds).toBeLessThanOrEqual(30);
  });

  it('is redriven in a tenth of its three requests for each message, and each is sent once', async () => {
    const m = await aStoppedBacklog(300, 'held');

    const { result, rounds } = await countRounds(() => m.run('dlq redrive --because operator'));
    await m.consume();

    expect([result.code, m.api.sent.length, new Set(m.api.sent).size]).toEqual([0, 300, 300]);
    expect(rounds).toBeLessThanOrEqual(90);
  });
});

describe.each(['held', 'bucket'] as const)("a message's full ID, with 100 messages of the kind %s", (where) => {
  it.each([
    `redrive --queue outbox --id ${ID}`,
    `redrive --id ${ID}`,
    `show ${ID}`,
    `discard --queue outbox --id ${ID} --reason typo --yes`,
  ])('makes dlq %s read only that message', async (line) => {
    const m = await aStoppedBacklog(100, where);

    const { result, requests } = await countRounds(() => m.run(`dlq ${line}`));

    expect([result.code, result.printed.join()]).toEqual([0, expect.stringContaining(ID)]);
    expect(requests.filter((name) => name === 'GetObject')).toHaveLength(where === 'bucket' ? 1 : 0);
    expect(requests).not.toContain('QueryCommand');
  });

  it('finds nothing after its redrive, while the message waits in its queue', async () => {
    const m = await aStoppedBacklog(100, where);
    await m.run(`dlq redrive --id ${ID}`);

    const { code, notes } = await m.run(`dlq show ${ID}`);

    expect([code, notes]).toEqual([1, expect.stringContaining('Message not found')]);
  });
});
