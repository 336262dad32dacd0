import { beforeEach, describe, expect, it } from 'vitest';
import type { Handler } from '../../../../lambda/core/handler/handler.ts';
import { Permanent } from '../../../../lambda/core/handler/handler-errors.ts';
import { days, seconds } from '../../../../lambda/core/time.ts';
import { defineSources, stripe } from '../../../../lambda/oncehook.ts';
import { anOperatorOfADeployment } from '../../../support/cli/a-deployment.ts';
import { anEvent } from '../../../support/events.ts';
import { credit, freezeInHandler, sdkError } from '../../../support/protocol.ts';
import { clear, failing, parking, rowsOf } from './an-inbox.ts';

let scene: Awaited<ReturnType<typeof anOperatorOfADeployment>>;
beforeEach(async () => {
  scene = await anOperatorOfADeployment();
});
const { balance, readable, row } = rowsOf(() => scene);

describe('inbox clear', () => {
  it('lets the next delivery be applied, with the same outbox ID', async () => {
    await scene.protocol.process(anEvent(), credit());
    const operator = scene.operate();

    const code = await operator.run(...clear('--yes'));
    const again = await scene.protocol.process(anEvent(), credit());

    expect(code).toBe(0);
    expect(again).toEqual({ kind: 'processed', attempt: 1 });
    expect(await balance()).toBe(1000);
    expect((await scene.stage.items('outbox')).map(({ id }) => id)).toEqual(['bazaar#evt_1#1']);
  });

  it('records the operator, time, reason and previous status, and keeps them when the event is applied again', async () => {
    await scene.protocol.process(anEvent(), credit());
    const processedAt = (await row())?.['processedAt'];

    await scene.operate().run(...clear('--yes', '--by', 'kim'));
    await scene.protocol.process(anEvent(), credit());
    await scene.operate().run(...clear('--yes', '--reason', 'wrong again'));

    expect((await row())?.['history']).toEqual([
      { at: '2026-12-01T00:00:00.000Z', by: 'kim', reason: 'wrong amount', was: 'processed', processedAt },
      { at: '2026-12-01T00:00:00.000Z', by: 'robin', reason: 'wrong again', was: 'processed', processedAt },
    ]);
  });

  it('removes the row from the attention index, and removes its expiry, result and steps', async () => {
    await scene.protocol.process(anEvent(), async (_event, work) => {
      await work.step('mail', async () => 'sent');
      throw new Permanent('no such account');
    });

    await scene.operate().run(...clear('--yes'));

    const cleared = await row();
    expect(cleared).toMatchObject({ status: 'cleared', attempts: 1 });
    for (const gone of ['attention', 'expiresAt', 'result', 'steps', 'leaseUntilMs'])
      expect(cleared).not.toHaveProperty(gone);
    expect(await readable()).toMatchObject({ status: 'cleared', steps: {} });
  });

  it('makes completed steps run again with the same idempotency key', async () => {
    const keys: string[] = [];
    const mailing = (end: () => void) => async (_event: never, work: { step: typeof stepOf }) => {
      await work.step('mail', async (key) => void keys.push(key));
      end();
    };
    await scene.protocol.process(
      anEvent(),
      mailing(() => {
        throw new Permanent('stop');
      }) as never,
    );

    await scene.operate().run(...clear('--yes'));
    await scene.protocol.process(anEvent(), mailing(() => {}) as never);

    expect(keys).toHaveLength(2);
    expect(keys[0]).toBe(keys[1]);
  });

  it('lets a delivery be applied even long after the dedup window', async () => {
    await scene.protocol.process(anEvent(), credit());
    await scene.operate().run(...clear('--yes'));
    scene.clock.advance(days(400));

    expect(await scene.protocol.process(anEvent(), credit())).toEqual({ kind: 'processed', attempt: 1 });
    expect((await row())?.['expiresAt']).toBeGreaterThan(scene.clock.now() / 1000);
  });

  it.each([
    ['test', ''],
    ['live', ' --live'],
    ['both', ' (add --live for a live event)'],
  ] as const)("suggests the Stripe CLI's command for a source whose mode is %s", async (mode, flag) => {
    const sources = defineSources({ bazaar: { provider: stripe({ mode }), on: { 'invoice.paid': async () => {} } } });
    await scene.protocol.process(anEvent(), credit());
    const operator = scene.operate({
      openDeployment: async () => ({ ...scene.deployment, sources: async () => sources }),
    });

    await operator.run(...clear('--yes'));

    expect(operator.printed.at(-1)).toContain(`stripe events resend evt_1 --webhook-endpoint=we_…${flag}, or`);
  });

  it('prints the consequences and how to redeliver the event', async () => {
    await scene.protocol.process(anEvent(), credit());
    const operator = scene.operate();

    await operator.run(...clear('--yes'));

    const said = operator.noted.join('\n');
    expect(said).toContain(
      'The event was APPLIED at 2026-12-01T00:00:00.000Z. Its handler will run again, so its writes may be made again.',
    );
    expect(said).toContain('Its earlier messages are not sent again');
    expect(said).toContain('Every step of the handler runs again');
    expect(operator.printed).toEqual([
      'Cleared bazaar evt_1 (was processed).',
      expect.stringContaining('to resend it with the same'),
    ]);
  });

  it('does not mention outbox messages if the event emitted none', async () => {
    await scene.protocol.process(anEvent(), async () => {});
    const operator = scene.operate();

    expect(await operator.run(...clear('--yes'))).toBe(0);
    expect(operator.noted.join('\n')).not.toContain('Outbox');
  });

  it('names the finished steps that will run again', async () => {
    await scene.protocol.process(anEvent(), async (_event, work) => {
      await work.step('mail', async () => 'sent');
      return failing();
    });
    const operator = scene.operate();

    await operator.run(...clear('--yes'));

    expect(operator.noted.join('\n')).toContain('run again, normally with the same idempotency keys: mail');
  });

  it('lets a superseded twin be applied after its alsoOnce name has been cleared too', async () => {
    const creditOnce: Handler<never> = async (event, work) => {
      work.alsoOnce('invoice 7');
      return credit()(event, work);
    };
    const twin = anEvent({ eventId: 'twin' });
    await scene.protocol.process(twin, creditOnce);
    await scene.protocol.process(anEvent(), creditOnce);
    const operator = scene.operate();

    await operator.run('inbox', 'show', 'bazaar', 'evt_1');
    await operator.run(...clear('--yes'));
    await operator.run('inbox', 'clear', 'also:', 'invoice 7', '--reason', 'the twin was wrong', '--yes');
    const again = await scene.protocol.process(anEvent(), creditOnce);

    expect(operator.printed).toContain('  applied as     bazaar twin');
    const said = operator.noted.join('\n');
    expect(said).toContain(
      'a twin of bazaar#twin. If its alsoOnce name is unchanged and still stored, it will be skipped again',
    );
    expect(said).toContain('next event with this name will be applied too');
    expect(again.kind).toBe('processed');
    expect(await balance()).toBe(1000);
  });

  it('prints the result as JSON with --json', async () => {
    await scene.protocol.process(anEvent(), parking);
    const operator = scene.operate();

    await operator.run(...clear('--yes', '--json'));

    expect(operator.printed.map((line) => JSON.parse(line))).toEqual([
      {
        kind: 'cleared',
        source: 'bazaar',
        eventId: 'evt_1',
        at: '2026-12-01T00:00:00.000Z',
        by: 'robin',
        reason: 'wrong amount',
        was: 'parked',
        redeliver: expect.any(String),
      },
    ]);
  });

  it('succeeds once when the SDK resends the request after a lost response', async () => {
    await scene.protocol.process(anEvent(), credit());
    const inbox = await scene.deployment.inbox();
    const seen = await inbox.read('bazaar#evt_1');
    if (seen === undefined) throw new Error('no row');
    const entry = {
      at: '2026-12-01T00:00:00.000Z',
      by: 'kim',
      reason: 'x',
      was: seen.row.status,
      processedAt: undefined,
    };
    expect(await inbox.clear(seen, entry)).toBe('cleared');

    expect(await inbox.clear(seen, entry)).toBe('cleared');
    expect((await row())?.['history']).toHaveLength(1);
    expect(await inbox.clear(seen, { ...entry, by: 'robin' })).toBe('changed');
  });
});

const stepOf = async (_name: string, _run: (key: string) => Promise<void>): Promise<void> => {};

describe("inbox clear's checks", () => {
  const refused = async (args: readonly string[], operator = scene.operate()) => {
    const before = await scene.stage.items('inbox');
    const code = await operator.run(...args);
    expect(await scene.stage.items('inbox')).toEqual(before);
    expect(operator.printed).toEqual([]);
    return { code, said: operator.noted.at(-1) ?? '' };
  };

  it('reject an event whose attempt may still be running', async () => {
    const worker = await freezeInHandler(scene.protocol, credit());

    const { code, said } = await refused(clear('--yes'));

    expect([code, said]).toEqual([1, expect.stringContaining('An attempt may be running until 2026-12-01T00:00:11')]);
    worker.thaw();
    expect(await worker.outcome).toEqual({ kind: 'processed', attempt: 1 });
  });

  it('accept an event whose lease has expired, after which its stalled worker can no longer commit', async () => {
    const worker = await freezeInHandler(scene.protocol, credit());
    scene.clock.advance(seconds(11));

    const code = await scene.operate().run(...clear('--yes'));
    worker.thaw();

    expect(code).toBe(0);
    expect(await worker.outcome).toEqual({ kind: 'claim-lost' });
    expect([await balance(), (await row())?.['status']]).toEqual([undefined, 'cleared']);
  });

  it('reject an event that changes after it was shown', async () => {
    await scene.protocol.process(anEvent(), failing);
    const operator = scene.operate({ typed: 'y' });
    scene.stage.intercept(({ name }) => {
      if (name !== 'UpdateItemCommand') return undefined;
      scene.stage.intercept(undefined);
      return { wait: scene.protocol.process(anEvent(), credit()).then(() => {}) };
    });

    const code = await operator.run(...clear());

    expect([code, operator.noted.at(-1)]).toEqual([1, expect.stringContaining('changed after it was shown')]);
    expect(await row()).toMatchObject({ status: 'processed' });
    expect(await balance()).toBe(500);
  });

  it('reject an event that is already cleared', async () => {
    await scene.protocol.process(anEvent(), credit());
    await scene.operate().run(...clear('--yes'));

    expect(await refused(clear('--yes'))).toEqual({ code: 1, said: expect.stringContaining('already cleared') });
  });

  it('reject an event that is not in the inbox', async () => {
    expect(await refused(clear('--yes'))).toEqual({
      code: 1,
      said: expect.stringContaining('not found in the inbox of bazaar'),
    });
  });

  it('reject a source that is not declared', async () => {
    await scene.protocol.process(anEvent({ source: 'gone' }), credit());

    const { code, said } = await refused(['inbox', 'clear', 'gone', 'evt_1', '--reason', 'x', '--yes']);

    expect([code, said]).toEqual([1, expect.stringContaining('Unknown source')]);
  });

  it('change nothing if the operator declines', async () => {
    await scene.protocol.process(anEvent(), credit());
    const operator = scene.operate({ typed: 'n' });

    const { code, said } = await refused(clear(), operator);

    expect([code, said]).toEqual([1, 'oncehook: Cancelled. Nothing was changed.']);
    expect(operator.asked).toEqual(['Clear bazaar evt_1? [y/N] ']);
  });

  it('require --yes without a terminal', async () => {
    await scene.protocol.process(anEvent(), credit());

    expect(await refused(clear())).toEqual({ code: 1, said: expect.stringContaining('Add --yes') });
  });

  it.each([
    ['is blank', ' ', /--reason must not be blank/],
    ['has 301 characters', 'x'.repeat(301), /has 301 characters; the limit is 300/],
  ])('reject a reason that %s', async (_what, reason, message) => {
    await scene.protocol.process(anEvent(), credit());

    const { code, said } = await refused(['inbox', 'clear', 'bazaar', 'evt_1', '--yes', '--reason', reason]);

    expect([code, said]).toEqual([1, expect.stringMatching(message)]);
  });

  it('accept a reason of exactly 300 characters', async () => {
    await scene.protocol.process(anEvent(), credit());

    expect(await scene.operate().run('inbox', 'clear', 'bazaar', 'evt_1', '--yes', '--reason', 'x'.repeat(300))).toBe(
      0,
    );
  });

  it('report a denied write in one line', async () => {
    await scene.protocol.process(anEvent(), credit());
    scene.stage.intercept(({ name }) =>
      name === 'UpdateItemCommand' ? { before: sdkError('AccessDeniedException') } : undefined,
    );

    const { code, said } = await refused(clear('--yes'));

    expect(code).toBe(1);
    expect(said).toBe(
      'oncehook: Access denied: dynamodb:UpdateItem on table inbox. Attach the policy in the stack output OperatorPolicyArn.',
    );
  });
});
