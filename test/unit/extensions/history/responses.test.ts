import { describe, expect, it } from 'vitest';
import { days, epochMs, milliseconds } from '../../../../lambda/core/time.ts';
import { addResponse, type RecordedResponse } from '../../../../lambda/extensions/history/records/route-response.ts';
import { aForwardingHistory } from '../../../support/history/a-forwarding-history.ts';
import { HISTORY_QUEUE, isHistoryCall } from '../../../support/history/test-system.ts';
import type { Respond } from '../../../support/route-server.ts';

const HEADERS = { 'content-type': 'application/json', 'x-request-id': 'req_7', 'set-cookie': 'session=canary' };

const failing: Respond = (response, count) => response.writeHead(422, HEADERS).end(`canary ${count}`);

/** Stored values as text, with binary attributes decoded. */
const asText = (items: unknown): string =>
  JSON.stringify(items, (name, value) =>
    name === 'B' ? Buffer.from(value.data ?? Object.values(value)).toString() : value,
  );

describe("a route's response", () => {
  it('is shown by events show under its attempt, and its body only with --responses', async () => {
    const h = await aForwardingHistory(failing);

    const plain = (await h.run('events show e1')).printed.join('\n');
    const full = (await h.run('events show e1 --responses')).printed.join('\n');

    expect(plain).toMatch(
      /attempt 1 .*responded with 422.*\n +response +422 application\/json in \d+ ms, request ID req_7\n/,
    );
    expect(plain).not.toContain('canary');
    expect(full).toMatch(/request ID req_7\n +body +canary 1\n/);
  });

  it('keeps the first 1,024 bytes of the body', async () => {
    const h = await aForwardingHistory((response) => response.end(`${'a'.repeat(1024)}b`));

    expect(Object.values((await h.show('--responses')).responseBodies)).toEqual(['a'.repeat(1024)]);
  });

  it('is recorded as missing if the connection is closed', async () => {
    const h = await aForwardingHistory((response) => response.destroy());

    expect((await h.show()).timeline[1]).toMatchObject({ kind: 'failed', response: { status: null, hasBody: false } });
  });

  it('stays on one line of text in the terminal, whatever its bytes', async () => {
    const body = Buffer.concat([Buffer.from('<b>\u001b[2J\r\n  status  processed\u009b\u202e'), Buffer.of(0xff, 0xc3)]);
    const headers = { 'x-request-id': '\u009b2J' };
    const h = await aForwardingHistory((response) => response.writeHead(500, headers).end(body));

    for (const flags of ['--responses', '--responses --json']) {
      const { printed } = await h.run(`events show e1 ${flags}`);

      expect(printed.join('')).not.toMatch(/\p{C}/u);
      expect(printed.join('')).toMatch(/<b>\\u001b\[2J.* {2}status {2}processed\\u009b\\u202e\ufffd\ufffd/);
    }
  });

  it('stays out of the inbox, the queues, the logs and the metadata', async () => {
    const h = await aForwardingHistory(failing);
    for (let n = 0; n < 21; n += 1) await h.retry();

    const [{ record } = {}] = await h.items();
    expect(h.parked()).toHaveLength(1);
    expect(asText([await h.stage.items('inbox'), h.parked(), h.outcomes, h.warnings, record])).not.toContain('canary');
  });

  it('is stored without an additional history request per attempt', async () => {
    const h = await aForwardingHistory(failing);
    const calls: string[] = [];
    h.stage.intercept((call) => void (isHistoryCall(call) && calls.push(call.name)));

    await h.retry();

    expect(calls).toEqual(['GetItemCommand', 'UpdateItemCommand']);
  });

  it('is kept for the last ten attempts, each with its own body', async () => {
    const h = await aForwardingHistory(failing);
    for (let n = 0; n < 12; n += 1) await h.retry();

    const { timeline, responseBodies } = await h.show('--responses');

    const attempts: { attempt: number; response: { at: string } }[] = timeline.slice(1);
    expect(attempts.map(({ attempt, response }) => [attempt, responseBodies[response.at]])).toEqual(
      [4, 5, 6, 7, 8, 9, 10, 11, 12, 13].map((n) => [n, `canary ${n}`]),
    );
  });

  it('is kept in the history queue during a history outage, and stored afterwards', async () => {
    const h = await aForwardingHistory(failing);
    h.setOutage(true);
    await h.retry();
    h.setOutage(false);

    await h.workAll(HISTORY_QUEUE);

    expect(Object.values((await h.show('--responses')).responseBodies)).toEqual(['canary 1', 'canary 2']);
  });

  it('is gone after an erasure, and neither a queued write nor a later attempt restores it', async () => {
    const h = await aForwardingHistory(failing);
    h.setOutage(true);
    await h.retry();
    h.setOutage(false);
    expect(asText(await h.items())).toContain('canary 1');

    const { code, notes } = await h.run('events erase shop e1 --reason test --yes');
    await h.workAll(HISTORY_QUEUE);
    await h.retry();

    expect([code, notes]).toEqual([2, expect.stringContaining('`serialize` and `order` keys')]);
    expect(asText(await h.items())).not.toMatch(/canary|req_7/);
    expect((await h.show('--responses')).responseBodies).toEqual({});
  });

  it("is erased even if an earlier release's CLI has already marked the record as erased", async () => {
    const h = await aForwardingHistory(failing);
    const record = await h.services.history?.read('shop#e1');
    if (record !== undefined)
      await h.services.history?.save({ ...record, erased: { at: h.clock.now(), by: 'ada', reason: 'test' } });

    await h.run('events erase shop e1 --reason test --yes');

    expect(asText(await h.items())).not.toContain('canary');
  });

  it('is removed if the event is delivered again after its history record has expired', async () => {
    const h = await aForwardingHistory((response) => response.end('canary'));
    h.clock.advance(days(31));

    await h.deliver('e1');

    expect(asText(await h.items())).not.toContain('canary');
  });
});

describe("the stored list of a route's responses", () => {
  const at = (n: number, status = 500) => ({
    at: epochMs(n),
    attempt: n,
    status,
    duration: milliseconds(1),
    bodyBase64: 'eA==',
  });
  const listOf = (responses: readonly ReturnType<typeof at>[]) =>
    responses.reduce<readonly RecordedResponse[]>(addResponse, []);
  const failures = Array.from({ length: 12 }, (_, n) => at(n + 2));

  it('keeps a 2xx response when it evicts old entries, and evicts later failures instead', () => {
    const list = listOf([at(1, 200), ...failures]);

    expect(list.map(({ attempt }) => attempt)).toEqual([1, 5, 6, 7, 8, 9, 10, 11, 12, 13]);
    expect(new Set(list.map(({ slot }) => slot)).size).toBe(10);
  });

  it('ignores a write that arrives twice', () => {
    const list = listOf(failures);

    for (const again of failures) expect(addResponse(list, again)).toBe(list);
  });
});
