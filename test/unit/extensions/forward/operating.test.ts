import { describe, expect, it, onTestFinished } from 'vitest';
import { days, epochMs, hours } from '../../../../lambda/core/time.ts';
import { forward } from '../../../../lambda/extensions/forward/forward.ts';
import { mayBePruned } from '../../../../lambda/extensions/forward/protocol/record-life.ts';
import { defineSources, hmac } from '../../../../lambda/oncehook.ts';
import { attemptOf, failing } from '../../../support/flows/a-forwarder.ts';
import { SHOP } from '../../../support/flows/a-receiver.ts';
import { createTestSystem } from '../../../support/history/test-system.ts';
import { type Respond, startRoute } from '../../../support/route-server.ts';

/** The receiver, worker and CLI after the first attempt to forward the event `e1`. */
async function afterFirstAttempt(respond: Respond) {
  const route = await startRoute(respond);
  onTestFinished(route.close);
  const sources = defineSources({
    shop: { provider: hmac(SHOP), on: { paid: forward(route.url, { secret: 'app' }) } },
  });
  const h = await createTestSystem({ sources });
  const resend = async () => {
    await h.deliver('e1');
    await h.workAll();
  };
  const operate = async (line: string) => {
    const { code, notes } = await h.run(`${line} --yes`);
    expect(code, notes).toBe(0);
    await h.workAll();
    return notes;
  };
  await resend();
  return { ...h, resend, operate, requests: route.requests };
}

const losingFirstResponse: Respond = (response, count) => (count === 1 ? response.destroy() : response.end());

it.each([
  [{}, 'at-least-once'],
  [{ 'oncehook-route': 'v1 applied' }, 'exactly-once'],
  [{ 'oncehook-route': 'v1 already-applied' }, 'exactly-once'],
])('after a response with %j, the event shows the guarantee %s', async (headers, guarantee) => {
  const h = await afterFirstAttempt(failing(202, headers));

  expect(await h.json('events show shop e1')).toMatchObject([{ result: { status: 202, guarantee } }]);
});

it("only a replay changes a forwarded event's idempotency key and generation, not a redelivery or inbox clear", async () => {
  const h = await afterFirstAttempt(failing(500, {}, 2));

  await h.resend();
  await h.operate('inbox clear shop e1 --reason test');
  await h.resend();
  await h.operate('events replay shop e1 --reason again');

  const keys = h.requests.map(({ headers }) => headers['idempotency-key']);
  const attempts = await Promise.all(h.requests.map((request) => attemptOf(request, 'app')));
  expect(keys.map((key) => keys.indexOf(key))).toEqual([0, 0, 0, 3]);
  expect(attempts.map(({ generation }) => generation - (attempts[0]?.generation ?? 0))).toEqual([0, 0, 0, 1]);
  expect(((attempts[0]?.recordExpiresAt ?? 0) * 1000 - Date.now()) / days(1)).toBeCloseTo(30);
});

describe('an event whose response was lost', () => {
  it('is not sent again after its record may have been pruned, until an operator clears it', async () => {
    const h = await afterFirstAttempt(losingFirstResponse);

    await h.passDays(30);
    await h.resend();
    await h.operate('dlq redrive --all');

    expect(h.parked()).toMatchObject([{ parked: { reason: 'possibly-applied' } }]);
    expect(h.requests).toHaveLength(1);

    expect(await h.operate('inbox clear shop e1 --reason checked')).toContain('The application may have applied it');
    await h.operate('dlq redrive --all');

    expect([h.parked().length, h.requests.length]).toEqual([0, 2]);
  });

  it('can be removed from the DLQ with dlq discard after it is parked as possibly applied', async () => {
    const h = await afterFirstAttempt(losingFirstResponse);
    await h.passDays(30);
    await h.resend();

    await h.operate('dlq discard --all --reason applied');

    expect(h.parked()).toEqual([]);
  });

  it('is not applied by a handler that replaces forward, until an operator clears it', async () => {
    const h = await afterFirstAttempt(losingFirstResponse);

    h.deploy('paid');
    await h.resend();

    expect(h.parked()).toMatchObject([{ parked: { reason: 'possibly-applied' } }]);
    await h.operate('events replay shop e1 --reason checked');
    expect(await h.effects()).toBe(1);
  });
});

it.each([
  ['the first claim', [], 0],
  ['the first claim, despite a clear while the record existed', [{ day: 20, wasFinished: false }], 0],
  ['a clear after the period', [{ day: 31, wasFinished: false }], 31],
  ['a replay', [{ day: 10, wasFinished: true }], 10],
])(
  'the application is assumed to remember an applied event for 30 days minus an hour, counted from %s',
  (_case, entries, startDay) => {
    const claim = {
      generation: 0,
      notes: { clears: entries.map(({ day, wasFinished }) => ({ at: epochMs(days(day)), wasFinished })) },
    };
    const end = days(startDay + 30) - hours(1);

    expect([mayBePruned(claim, epochMs(end - 1)), mayBePruned(claim, epochMs(end))]).toEqual([false, true]);
  },
);
