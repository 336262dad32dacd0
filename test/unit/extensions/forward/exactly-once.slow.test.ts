import type { ServerResponse } from 'node:http';
import { UpdateItemCommand } from '@aws-sdk/client-dynamodb';
import { parse } from 'valibot';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { REDRIVE } from '../../../../cli/console/server/input.ts';
import { redriveEvents } from '../../../../cli/console/server/resolve-parked.ts';
import { buildTakeOver } from '../../../../lambda/adapters/dynamodb/build-inbox-writes.ts';
import { hours, seconds } from '../../../../lambda/core/time.ts';
import { forward } from '../../../../lambda/extensions/forward/forward.ts';
import { defineSources, hmac, stripe, twilio } from '../../../../lambda/oncehook.ts';
import { TABLES } from '../../../support/config.ts';
import { anEvent } from '../../../support/events.ts';
import { aForwarder } from '../../../support/flows/a-forwarder.ts';
import { SHOP } from '../../../support/flows/a-receiver.ts';
import { createTestSystem } from '../../../support/history/test-system.ts';
import { isProbe, type Respond, startRoute } from '../../../support/route-server.ts';

const options = { exactlyOnce: true };

const mark = (response: ServerResponse, words: string, status = 200) =>
  response.writeHead(status, { 'oncehook-route': `v1 ${words}` }).end();

/** Returns a responder that answers every `exactlyOnce` probe with `ready`, and passes event requests to `respond`. */
const afterProbe =
  (respond: Respond): Respond =>
  (response, count, request) =>
    isProbe(request) ? mark(response, 'ready') : respond(response, count, request);

const wrapped = afterProbe((response) => mark(response, 'applied'));
const page: Respond = (response) => response.end('<h1>Sign in</h1>');

describe('the exactlyOnce probe request', () => {
  it("carries the rule's headers, but no event and no provider signature", async () => {
    const headers = { authorization: { secret: 'gateway' } };
    const f = await aForwarder(wrapped, { options: { ...options, headers }, secrets: { gateway: 'Bearer t' } });

    await f.send();
    await f.receiver.drain();

    const [probe] = f.requests;
    const payload = Buffer.from(probe?.headers['oncehook-forward']?.split('.')[1] ?? '', 'base64url').toString();
    expect(JSON.parse(payload)).toMatchObject({ key: 'probe:#', deadline: 0, probe: true });
    expect(probe?.headers['authorization']).toBe('Bearer t');
    expect(JSON.stringify(probe?.headers) + probe?.body).not.toMatch(/stripe|evt_1|idempotency/i);
  });

  it.each([
    [59, 1],
    [60, 2],
  ])(
    'is repeated only a minute after the last oncehook-route response header (after %i seconds: %i probe(s) in total)',
    async (age, probes) => {
      const { receiver, requests, send } = await aForwarder(wrapped, { options });

      for (const id of ['a', 'b', 'c']) {
        await send(id);
        await receiver.advance(0);
        await receiver.advance(seconds(id === 'a' ? 59 : age));
      }

      expect([requests.filter(isProbe).length, requests.length]).toEqual([probes, probes + 3]);
    },
  );

  it.each([
    ['a form', 'MessageSid=SM1&MessageStatus=delivered', twilio(), 'processed'],
    ['JSON', { id: 'evt_1', type: 'invoice.paid' }, stripe(), 'parked'],
  ])('whose body a JSON parser consumed decides by the event, which is %s', async (_what, body, provider, outcome) => {
    const respond: Respond = (response, _count, { headers }) =>
      headers['content-type'] === 'application/json'
        ? mark(response, 'misconfigured body-consumed', 500)
        : mark(response, 'applied');
    const { receiver, requests } = await aForwarder(respond, { options, provider });

    await receiver.send('shop', body);
    await receiver.drain();

    expect([receiver.outcomes.at(-1)?.outcome, requests.every(isProbe)]).toEqual([outcome, outcome === 'parked']);
  });

  it('is not sent without exactlyOnce', async () => {
    const { receiver, requests, send } = await aForwarder(wrapped);

    await send();
    await receiver.drain();

    expect(requests.map(isProbe)).toEqual([false]);
  });

  it.each([
    [200, {}, 'catch-all, sign-in or maintenance page'],
    [400, {}, 'inside the wrapped handler, not in middleware'],
    [401, {}, 'inside the wrapped handler, not in middleware'],
    [403, {}, 'inside the wrapped handler, not in middleware'],
    [404, {}, "Check the URL's path"],
    [202, { 'x-amzn-waf-action': 'challenge' }, 'AWS WAF'],
    [401, { 'oncehook-route': 'v1 rejected wrong-secret' }, 'the secret "app"'],
    [500, { 'oncehook-route': 'v1 misconfigured missing-table' }, 'oncehook postgres schema'],
    [200, { 'oncehook-route': 'v2 ready' }, "without db.route's mark"],
  ])(
    'delays events, without counting an attempt, if its response has status %i and the headers %j',
    async (status, headers, advice) => {
      let respond: Respond = (response) => response.writeHead(status, headers).end();
      const { receiver, requests, send } = await aForwarder((...call) => respond(...call), { options });

      for (const id of ['a', 'b']) await send(id);
      const waiting = await receiver.advance(seconds(9));
      const sent = requests.map(isProbe);
      respond = wrapped;
      const processed = (await receiver.drain()).filter(({ outcome }) => outcome === 'processed');

      const wait = { outcome: 'retry-later', error: { message: expect.stringContaining(advice) } };
      expect(waiting.slice(0, 2)).toMatchObject([wait, wait]);
      expect(sent).toEqual([true]);
      expect(processed).toHaveLength(2);
    },
  );

  it('is repeated after any response without oncehook-route, so a catch-all page leaves only one event unconfirmed', async () => {
    const f = await aForwarder((...call) => (call[1] <= 2 ? wrapped : page)(...call), { options });

    for (const id of ['a', 'b', 'c', 'd']) await f.send(id);
    await f.receiver.advance(hours(1));

    expect(f.receiver.parked).toMatchObject([{ reason: 'unconfirmed' }]);
    expect(f.requests.filter((request) => !isProbe(request))).toHaveLength(2);
  });
});

describe('an exactlyOnce event that waits a day for its route', () => {
  it.each<[string, string, Respond]>([
    ['was never sent', 'not-sent', page],
    ['got an error', 'possibly-applied', afterProbe((response) => response.writeHead(502).end())],
    ['may have committed', 'possibly-applied', afterProbe((response) => mark(response, 'database-unavailable', 503))],
  ])('and %s is parked as %s, also after a redrive', async (_case, reason, first) => {
    const down: Respond = (response) => response.writeHead(502).end();
    const { receiver, send } = await aForwarder((...call) => (call[1] <= 2 ? first : down)(...call), { options });

    await send();
    await receiver.advance(hours(23.5));
    const early = receiver.parked;
    await receiver.advance(hours(1));
    const parked = receiver.parked;
    receiver.redrive();
    await receiver.advance(hours(25));

    expect([early, parked, receiver.parked]).toMatchObject([[], [{ reason }], [{ reason }]]);
  });
});

/** The receiver, worker and CLI after the first attempt at the event `e1`. */
async function afterFirstAttempt(first: Respond) {
  const app = { respond: first };
  const route = await startRoute((...call) => app.respond(...call));
  onTestFinished(route.close);
  const on = { paid: forward(route.url, { secret: 'app', ...options }) };
  const h = await createTestSystem({ sources: defineSources({ shop: { provider: hmac(SHOP), on } }) });
  const resend = async () => {
    await h.deliver('e1');
    await h.workAll();
  };
  const operate = async (line: string) => {
    h.clock.advance(seconds(120));
    const result = await h.run(`${line} --yes`);
    await h.workAll();
    return result;
  };
  await resend();
  return { ...h, app, resend, operate, sent: () => route.requests.filter((request) => !isProbe(request)).length };
}

describe("an event whose 2xx response lacks db.route's oncehook-route header", () => {
  it('is sent again only by --process-unconfirmed', async () => {
    const h = await afterFirstAttempt(afterProbe(page));
    h.app.respond = wrapped;

    const plain = await h.operate('dlq redrive --all --process-expired --process-ambiguous');
    await h.resend();
    const replay = await h.operate('events replay shop e1 --reason test');

    expect(plain).toMatchObject({ code: 2, notes: expect.stringContaining('see --process-unconfirmed') });
    expect(replay.notes).toContain('it will be parked again');
    expect(new Set(h.parked().map(({ parked }) => parked?.reason))).toEqual(new Set(['unconfirmed']));
    expect(h.sent()).toBe(1);

    await h.operate('dlq redrive --all --process-unconfirmed');

    expect(h.sent()).toBe(2);
    expect(await h.json('events show shop e1')).toMatchObject([{ result: { guarantee: 'exactly-once' } }]);
  });

  it("is not sent again by a redrive from SQS's console", async () => {
    const { receiver, requests, send } = await aForwarder(afterProbe(page), { options });
    await send();
    await receiver.drain();

    receiver.redrive();
    await receiver.drain();

    expect([receiver.parked, requests]).toMatchObject([[{ reason: 'unconfirmed' }], { length: 2 }]);
  });

  it('needs another --process-unconfirmed for each resend, even if SQS delivers the redriven message twice', async () => {
    const h = await afterFirstAttempt(afterProbe(page));
    h.clock.advance(seconds(120));
    await h.run('dlq redrive --all --process-unconfirmed --yes');
    vi.spyOn(h.queues, 'delete').mockImplementationOnce(() => {});

    await h.workAll();
    h.clock.advance(hours(1));
    await h.workAll();

    expect([h.sent(), h.parked().map(({ parked }) => parked?.reason)]).toEqual([2, ['unconfirmed', 'unconfirmed']]);
  });

  it('is resent once even if it has several dead letters, and stays in the DLQ if it is parked again during the redrive', async () => {
    const h = await afterFirstAttempt(afterProbe(page));
    await h.resend();
    const before = h.parked().length;

    const { code } = await h.operate('dlq redrive --all --process-unconfirmed');

    expect([before, code, h.sent(), h.parked().length]).toEqual([2, 0, 2, 1]);
  });

  it("is sent by the console's Redrive only with processUnconfirmed", async () => {
    const h = await afterFirstAttempt(afterProbe(page));
    h.app.respond = wrapped;
    h.clock.advance(seconds(120));
    const redrive = (input: object) =>
      redriveEvents(h.services, ['shop#e1'], parse(REDRIVE, { keys: ['shop#e1'], ...input }));

    const results = [await redrive({}), await redrive({ processUnconfirmed: true })];
    await h.workAll();

    expect([results, h.sent(), h.parked()]).toMatchObject([[[{ ok: false }], [{ ok: true }]], 2, []]);
  });

  it('is retried as usual if it fails after --process-unconfirmed', async () => {
    const h = await afterFirstAttempt(afterProbe(page));
    h.app.respond = afterProbe((response) => mark(response, 'rolled-back', 500));
    await h.operate('dlq redrive --all --process-unconfirmed');

    h.app.respond = wrapped;
    await h.resend();

    expect([h.sent(), h.parked()]).toEqual([3, []]);
  });

  it('is marked as processed if exactlyOnce is off, with a warning if earlier responses from the URL had the header', async () => {
    const { receiver, send } = await aForwarder((...call) => (call[1] === 2 ? wrapped : page)(...call));

    for (const id of ['a', 'b', 'c']) await send(id);
    const outcomes = await receiver.drain();

    expect(outcomes.map(({ outcome, warnings = [] }) => [outcome, ...warnings])).toEqual([
      ['processed'],
      ['processed'],
      ['processed', 'mark-missing'],
    ]);
  });
});

describe('an event that was never sent to its route', () => {
  it('is applied by a handler that replaces forward', async () => {
    const h = await afterFirstAttempt(page);

    h.deploy('paid');
    await h.resend();

    expect([await h.effects(), h.parked()]).toEqual([1, []]);
  });

  it('counts as possibly applied once an attempt has crashed, because that attempt may have sent it', async () => {
    const h = await afterFirstAttempt(page);
    const seen = await (await h.deployment.inbox()).read('shop#e1');
    if (seen === undefined) throw new Error('no row');
    const wanted = {
      event: { ...anEvent(), bodyHash: seen.row.bodyHash, fingerprint: undefined },
      token: 'crashed',
      leaseUntil: h.clock.now(),
      expiresAt: undefined,
      redrivenAt: undefined,
    };
    await h.stage.client.send(
      new UpdateItemCommand(
        buildTakeOver(TABLES.inbox, { ...wanted, store: 'forward' }, seen.row, { attempts: 1, failures: 0 }),
      ),
    );
    await h.resend();

    h.deploy('paid');
    await h.resend();

    expect([await h.effects(), h.parked()]).toMatchObject([0, [{ parked: { reason: 'possibly-applied' } }]]);
  });

  it('is sent after 30 days, because the application can have no record of it', async () => {
    const h = await afterFirstAttempt(page);

    await h.passDays(31);
    h.app.respond = wrapped;
    await h.resend();

    expect([h.sent(), await h.json('dlq list')]).toEqual([1, []]);
  });
});
