import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import type { Handler } from '../../../lambda/core/handler/handler.ts';
import { TABLES } from '../../support/config.ts';
import { createMemoryStage } from '../../support/dynamodb-stage.ts';
import { anEvent } from '../../support/events.ts';
import { createProtocol, freezeInHandler, lostResponse } from '../../support/protocol.ts';

const make = async () => createProtocol(await createMemoryStage());

describe('a step', () => {
  it('is not repeated when the handler fails after it and is retried', async () => {
    const { process, warnings } = await make();
    const keys: string[] = [];
    let attempts = 0;
    const handle: Handler<never> = async (_event, work) => {
      attempts += 1;
      const mail = await work.step('receipt-mail', async (key) => {
        keys.push(key);
        return { id: 'm-1', size: 9_007_199_254_740_993n };
      });
      if (attempts === 1) throw new Error('after the mail');
      return { mail: mail.id, size: mail.size };
    };

    await process(anEvent(), handle);
    const outcome = await process(anEvent(), handle);

    expect(outcome).toEqual({ kind: 'processed', attempt: 2 });
    expect(keys).toEqual([createHash('sha256').update('["bazaar","evt_1","receipt-mail"]').digest('hex')]);
    expect(warnings).toEqual([]);
  });

  it('keeps its side effect if the commit fails, whereas an emitted message is never sent', async () => {
    const { stage, process } = await make();
    const mails: string[] = [];

    const outcome = await process(anEvent(), async (_event, work) => {
      await work.step('mail', async (key) => void mails.push(key));
      work.emit('mail.requested', {});
      work.write({
        ConditionCheck: {
          TableName: TABLES.accounts,
          Key: { accountId: 'sold-out' },
          ConditionExpression: 'attribute_exists(accountId)',
        },
      });
    });

    expect(outcome).toMatchObject({ kind: 'failed', error: { name: 'ConditionFailed' } });
    expect([mails.length, await stage.items('outbox')]).toEqual([1, []]);
  });

  it('is not stored on the row once the event is processed', async () => {
    const { stage, process } = await make();

    await process(anEvent(), async (_event, work) => {
      await work.step('one', async () => 1);
    });

    expect((await stage.items('inbox'))[0]).not.toHaveProperty('steps');
  });

  it('that threw runs again with the same key, without the warning of a lost record', async () => {
    const { process, warnings } = await make();
    const keys: string[] = [];
    const handle: Handler<never> = async (_event, work) => {
      await work.step('charge', async (key) => {
        keys.push(key);
        if (keys.length === 1) throw new Error('the answer was lost');
      });
    };

    await process(anEvent(), handle);
    await process(anEvent(), handle);

    expect(keys[1]).toBe(keys[0]);
    expect(warnings).toEqual([]);
  });

  it.each(['crashed', 'could not store its record'])('runs again with a warning if an attempt %s', async (how) => {
    const { process, warnings, stage, clock } = await make();
    const started = Promise.withResolvers<void>();
    const denied = Object.assign(new Error('denied'), { name: 'AccessDeniedException' });
    const first = process(anEvent(), (_event, work) =>
      work.step('charge', async () => {
        started.resolve();
        if (how === 'crashed') await new Promise(() => {});
        stage.intercept(({ input }) =>
          JSON.stringify(input).includes('steps.#step') ? { before: denied } : undefined,
        );
      }),
    );
    await (how === 'crashed' ? started.promise : first);
    stage.intercept(undefined);
    clock.advance(60_000);

    await process(anEvent(), (_event, work) => work.step('charge', async () => {}));

    expect(warnings).toEqual([
      {
        message: 'a step may run a second time: an earlier attempt ended without its record',
        fields: { source: 'bazaar', eventId: 'evt_1', step: 'charge', attempt: 2 },
      },
    ]);
  });

  it('is not run if alreadyDone finds its result', async () => {
    const { process, warnings } = await make();
    const asked: string[] = [];
    const handle: Handler<never> = async (_event, work) => {
      const found = await work.step('charge', () => Promise.reject(new Error('must not run')), {
        key: 'event-id',
        alreadyDone: async (key) => {
          asked.push(key);
          return 'charge-7';
        },
      });
      return { found };
    };

    expect((await process(anEvent(), handle)).kind).toBe('processed');
    expect(asked).toEqual(['evt_1']);
    expect(warnings).toEqual([]);
  });

  it('that follows work.alsoOnce gets the same idempotency key in both twin events, and so does work.objectKey', async () => {
    const { process } = await make();
    const seen: Record<string, unknown>[] = [];
    const handle: Handler<never> = async (_event, work) => {
      const before = await work.step('look', async (key) => key);
      work.alsoOnce('invoice 7');
      const after = await work.step('charge', async (key) => key);
      const id = await work.step('mail', async (key) => key, { key: 'event-id' });
      seen.push({ before, after, id, object: work.objectKey('receipt.pdf') });
      throw new Error('neither is applied yet');
    };

    await process(anEvent({ eventId: 'snapshot' }), handle);
    await process(anEvent({ eventId: 'thin' }), handle);

    const [one, other] = seen;
    expect(other).toEqual({ ...one, before: expect.any(String), id: 'invoice 7' });
    expect(other?.['before']).not.toBe(one?.['before']);
  });

  it('that returns undefined is not repeated either', async () => {
    const { process } = await make();
    let runs = 0;
    const handle: Handler<never> = async (_event, work) => {
      await work.step('ping', async () => {
        runs += 1;
      });
      if (work.attempt === 1) throw new Error('boom');
    };

    await process(anEvent(), handle);
    await process(anEvent(), handle);

    expect(runs).toBe(1);
  });

  it.each<[string, string]>([
    ['a blank name', ''],
    ['a name with a space', 'a b'],
    ['a name of 101 characters', 'n'.repeat(101)],
  ])('with %s parks the event', async (_case, name) => {
    const { process } = await make();

    const outcome = await process(anEvent(), async (_event, work) => {
      await work.step(name, async () => 1);
    });

    expect(outcome).toMatchObject({ kind: 'parked', reason: 'permanent' });
  });

  it('can have a name of 100 characters', async () => {
    const { process } = await make();

    const outcome = await process(anEvent(), async (_event, work) => {
      await work.step('n'.repeat(100), async () => 1);
    });

    expect(outcome.kind).toBe('processed');
  });

  it('parks the event if its name is used twice', async () => {
    const { process } = await make();

    const outcome = await process(anEvent(), async (_event, work) => {
      await work.step('mail', async () => 1);
      await work.step('mail', async () => 2);
    });

    expect(outcome).toMatchObject({
      kind: 'parked',
      reason: 'permanent',
      error: { message: expect.stringContaining('used twice') },
    });
  });

  it.each(['constructor', 'toString', 'hasOwnProperty', 'valueOf'])(
    'runs if it is named %s, like a property of Object.prototype',
    async (name) => {
      const { process } = await make();
      let runs = 0;

      await process(anEvent(), async (_event, work) => {
        await work.step(name, async () => {
          runs += 1;
        });
      });

      expect(runs).toBe(1);
    },
  );

  it('is not run if alreadyDone returns null, which parks the event', async () => {
    const { process } = await make();

    const outcome = await process(anEvent(), async (_event, work) => {
      const found = await work.step<string | null>('charge', () => Promise.reject(new Error('must not run')), {
        alreadyDone: async () => null,
      });
      return { found };
    });

    expect(outcome.kind).toBe('parked');
  });

  it.each([
    5n,
    2n ** 60n,
    1e-7,
    0.1,
    -1.5e-10,
    'text',
    null,
    [1, 'a'],
    { a: { b: [true] } },
    new Set(['x']),
    new Uint8Array([1]),
  ])('returns %s in the same form on the first attempt and on a retry', async (value) => {
    const { process } = await make();
    const seen: unknown[] = [];
    const handle: Handler<never> = async (_event, work) => {
      seen.push(await work.step('one', async () => value as unknown));
      if (work.attempt === 1) throw new Error('boom');
    };

    await process(anEvent(), handle);
    await process(anEvent(), handle);

    expect(seen[1]).toEqual(seen[0]);
    expect(seen[0]).toEqual(value === 5n ? 5 : value instanceof Uint8Array ? Buffer.from(value) : value);
  });

  it('that is still running when another step fails is awaited, and not repeated on the retry', async () => {
    const { process } = await make();
    const { promise: slow, resolve: finish } = Promise.withResolvers<void>();
    let runs = 0;
    const handle: Handler<never> = async (_event, work) => {
      const both = [
        work.step('slow', async () => {
          runs += 1;
          await slow;
        }),
        work.step('fast', async () => {
          if (work.attempt === 1) throw new Error('boom');
        }),
      ];
      if (work.attempt === 1) setImmediate(finish);
      await Promise.all(both);
    };

    const first = await process(anEvent(), handle);
    const second = await process(anEvent(), handle);

    expect([first.kind, second.kind, runs]).toEqual(['failed', 'processed', 1]);
  });

  it('that is not awaited parks the event, because its record would be written after the commit', async () => {
    const { stage, process } = await make();

    const outcome = await process(anEvent(), async (_event, work) => {
      work.emit('topic', {});
      void work.step('mail', async () => 1);
    });

    expect(outcome).toMatchObject({
      kind: 'parked',
      reason: 'permanent',
      error: { message: 'step mail was still running when the handler returned; await it' },
    });
    expect(await stage.items('outbox')).toEqual([]);
  });

  it('ends the attempt as claim-lost, without a release, if the claim was taken over', async () => {
    const protocol = await make();
    const { stage, process, clock } = protocol;
    // A handler that swallows the error still commits nothing.
    const { outcome: zombie, thaw } = await freezeInHandler(protocol, async (_event, work) => {
      await work.step('late', async () => 1).catch(() => undefined);
    });
    clock.advance(11_000);
    await process(anEvent(), async () => undefined);

    thaw();

    expect(await zombie).toEqual({ kind: 'claim-lost' });
    expect((await stage.items('inbox'))[0]).toMatchObject({ status: 'processed', failures: 0 });
  });

  it('is recorded even if the response to the first write is lost', async () => {
    const { stage, process } = await make();
    let lost = false;
    stage.intercept(({ name }) => {
      if (name !== 'UpdateItemCommand' || lost) return undefined;
      lost = true;
      return { after: lostResponse() };
    });

    const outcome = await process(anEvent(), async (_event, work) => {
      await work.step('mail', async () => 1);
    });

    expect(outcome.kind).toBe('processed');
  });
});
