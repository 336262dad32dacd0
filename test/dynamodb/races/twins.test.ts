import { DeleteItemCommand } from '@aws-sdk/client-dynamodb';
import { describe, expect, it } from 'vitest';
import type { Handler } from '../../../lambda/core/handler/handler.ts';
import { Permanent } from '../../../lambda/core/handler/handler-errors.ts';
import { TABLES } from '../../support/config.ts';
import { dynamoStages } from '../../support/dynamodb-stage.ts';
import { anEvent } from '../../support/events.ts';
import {
  createProtocol,
  credit,
  lostResponse,
  type Protocol,
  type ProtocolOptions,
  sdkError,
} from '../../support/protocol.ts';
import { seededRandom } from '../../support/simulated-time.ts';

const DAY_MS = 86_400_000;
const isTransaction = ({ name }: { readonly name: string }): boolean => name === 'TransactWriteItemsCommand';

/** A handler that names its change with `alsoOnce`, because several events report the same change. */
const creditOnce =
  (name = 'invoice 7', then: Handler<never> = credit()): Handler<never> =>
  async (event, work) => {
    work.alsoOnce(name);
    return then(event, work);
  };

const snapshot = anEvent({ eventId: 'snapshot' });
const thin = anEvent({ source: 'thin-bazaar', eventId: 'thin' });
const ONCE = [{ accountId: 'acct-1', balance: 500, entries: 1 }];
const TWICE = [{ accountId: 'acct-1', balance: 1000, entries: 2 }];
const DUPLICATE = { kind: 'duplicate', bodyMismatch: false, appliedAs: snapshot.key };

describe.each(dynamoStages)('a change that arrives as two events, on %s', (_name, makeStage) => {
  const make = async (options?: ProtocolOptions): Promise<Protocol> => createProtocol(await makeStage(), options);
  const rowOf = async ({ stage }: Protocol, id: string) => (await stage.items('inbox')).find((row) => row['id'] === id);
  /** Marks a row as cleared, as `oncehook inbox clear` does. */
  const clear = async (protocol: Protocol, id: string): Promise<void> => {
    const { expiresAt: _, ...row } = (await rowOf(protocol, id)) ?? {};
    await protocol.stage.put('inbox', { ...row, status: 'cleared', history: [] });
  };

  it('parks the twin of an event whose step threw Permanent, and the name stays free for a handler without that step', async () => {
    const { process, stage } = await make();
    const paying = creditOnce('invoice 7', (_event, work) =>
      work.step('pay', () => Promise.reject(new Permanent('504'))),
    );
    await process(snapshot, paying);

    expect(await process(thin, paying)).toMatchObject({ kind: 'parked', reason: 'unconfirmed' });
    await process(anEvent({ eventId: 'third' }), creditOnce());
    expect(await stage.items('accounts')).toEqual(ONCE);
  });

  it.each([
    ['snapshot first', snapshot, thin],
    ['thin first', thin, snapshot],
  ])("is applied once (%s), and the twin's row references the applied event", async (_order, first, second) => {
    const protocol = await make();
    const { stage, process } = protocol;
    await process(first, creditOnce());

    expect(await process(second, creditOnce())).toEqual({ ...DUPLICATE, appliedAs: first.key });

    expect(await stage.items('accounts')).toEqual(ONCE);
    expect(await stage.items('outbox')).toHaveLength(1);
    expect(await rowOf(protocol, second.key)).toMatchObject({ status: 'superseded', appliedAs: first.key });
    expect(await process(second, creditOnce())).toEqual({ kind: 'duplicate', bodyMismatch: false });
  });

  it('is applied once when both are committed at the same moment', async () => {
    const { stage, process } = await make({ random: seededRandom(1) });
    const { promise: bothRun, resolve: go } = Promise.withResolvers<void>();
    let running = 0;
    const meet = creditOnce('invoice 7', async (event, work) => {
      running += 1;
      if (running === 2) go();
      await bothRun;
      return credit()(event, work);
    });

    const outcomes = await Promise.all([process(snapshot, meet), process(thin, meet)]);

    expect(outcomes.map(({ kind }) => kind).toSorted()).toEqual(['duplicate', 'processed']);
    expect(await stage.items('accounts')).toEqual(ONCE);
  });

  it('is applied by the second event if the first failed, and the retry of the first is then a duplicate', async () => {
    const { stage, process } = await make();
    const failing = creditOnce('invoice 7', () => Promise.reject(new Error('boom')));
    expect((await process(snapshot, failing)).kind).toBe('failed');

    expect((await process(thin, creditOnce())).kind).toBe('processed');
    expect(await process(snapshot, creditOnce())).toEqual({ ...DUPLICATE, appliedAs: thin.key });
    expect(await stage.items('accounts')).toEqual(ONCE);
  });

  it('is applied once when the response to its commit is lost', async () => {
    const { stage, process } = await make();
    let lost = false;
    stage.intercept((call) => {
      if (!isTransaction(call) || lost) return undefined;
      lost = true;
      return { after: lostResponse() };
    });

    expect(await process(snapshot, creditOnce())).toEqual({ kind: 'processed', attempt: 1 });
    expect(await process(thin, creditOnce())).toEqual(DUPLICATE);
    expect(await stage.items('accounts')).toEqual(ONCE);
  });

  it('is applied again by the same event after an operator clears that event', async () => {
    const protocol = await make();
    await protocol.process(snapshot, creditOnce());
    await clear(protocol, snapshot.key);

    expect((await protocol.process(snapshot, creditOnce())).kind).toBe('processed');
    expect(await protocol.stage.items('accounts')).toEqual(TWICE);
  });

  it('is applied by the twin only after an operator clears both the twin and the alsoOnce name', async () => {
    const protocol = await make();
    await protocol.process(snapshot, creditOnce());
    await protocol.process(thin, creditOnce());
    await clear(protocol, thin.key);
    expect(await protocol.process(thin, creditOnce())).toEqual(DUPLICATE);

    await clear(protocol, thin.key);
    await clear(protocol, 'also:#invoice 7');

    expect((await protocol.process(thin, creditOnce())).kind).toBe('processed');
    expect(await protocol.stage.items('accounts')).toEqual(TWICE);
    expect(await rowOf(protocol, thin.key)).not.toHaveProperty('appliedAs');
    expect(await rowOf(protocol, 'also:#invoice 7')).toMatchObject({ status: 'processed', appliedAs: thin.key });
  });

  it.each([
    [14 * DAY_MS - 1, 'duplicate'],
    [14 * DAY_MS, 'parked'],
  ])('skips twins for exactly the deduplication window: after %d ms its twin is %s', async (later, expected) => {
    const { process, clock } = await make();
    await process(snapshot, creditOnce());
    clock.advance(later);

    const outcome = await process({ ...thin, receivedAt: clock.now() }, creditOnce());

    expect(outcome.kind).toBe(expected);
  });

  it('makes a twin that gives facts and finds nothing left to do a duplicate', async () => {
    const { process } = await make();
    await process(snapshot, creditOnce());

    const outcome = await process(thin, async (_event, work) => work.alsoOnce('invoice 7', { amount: 500 }));

    expect(outcome).toMatchObject(DUPLICATE);
  });

  it("keeps the twin's row for a whole window from when it is superseded", async () => {
    const protocol = await make();
    await protocol.process(snapshot, creditOnce());
    protocol.clock.advance(DAY_MS);

    await protocol.process(thin, creditOnce());

    expect(await rowOf(protocol, thin.key)).toHaveProperty('expiresAt', (protocol.clock.now() + 14 * DAY_MS) / 1000);
  });

  it("reports the handler's own failure if the name has expired, or cannot be read", async () => {
    const { stage, process, clock } = await make();
    const failing = creditOnce('invoice 7', () => Promise.reject(new Error('boom')));
    const FAILED = { kind: 'failed', error: { message: 'boom' } };
    await process(thin, failing);
    clock.advance(15 * DAY_MS);

    expect(await process(thin, failing)).toMatchObject(FAILED);
    stage.intercept(({ name }) => (name === 'GetItemCommand' ? { before: lostResponse() } : undefined));
    expect(await process(anEvent({ receivedAt: clock.now() }), failing)).toMatchObject(FAILED);
  });

  it('is not applied again by a parked twin after TTL has deleted a name of 0.23.1, unless olderThanWindow is "process"', async () => {
    const protocol = await make();
    const { stage, process, clock, parked } = protocol;
    const mailed: string[] = [];
    const mailing = creditOnce('invoice 7', async (event, work) => {
      await work.step('mail', async () => void mailed.push(event.id));
      return credit()(event, work);
    });
    await process(
      thin,
      creditOnce('invoice 7', () => Promise.reject(new Permanent('no key for the API'))),
    );
    await process(snapshot, creditOnce());
    clock.advance(15 * DAY_MS);
    await stage.client.send(new DeleteItemCommand({ TableName: TABLES.inbox, Key: { id: { S: 'also:#invoice 7' } } }));

    expect(await process(thin, creditOnce())).toMatchObject({ kind: 'parked', reason: 'expired' });
    expect(await process(thin, mailing)).toMatchObject({ kind: 'parked', reason: 'expired' });
    expect(parked.map(({ reason }) => reason)).toEqual(['permanent', 'expired', 'expired']);
    expect(mailed).toEqual([]);
    expect(await stage.items('accounts')).toEqual(ONCE);

    expect((await process(thin, mailing, { olderThanWindow: 'process' })).kind).toBe('processed');
  });

  it('is remembered indefinitely when the window is forever', async () => {
    const { process, clock } = await make({ dedupWindowDays: 'forever' });
    await process(snapshot, creditOnce());
    clock.advance(4000 * DAY_MS);

    expect(await process({ ...thin, receivedAt: clock.now() }, creditOnce())).toEqual(DUPLICATE);
  });

  it('makes the twin a duplicate even if its sequence or a write condition would also reject it', async () => {
    const protocol = await make();
    const rule = {
      handle: creditOnce('invoice 7', async (_event, work) =>
        work.write({
          Put: {
            TableName: TABLES.accounts,
            Item: { accountId: 'acct-1' },
            ConditionExpression: 'attribute_not_exists(accountId)',
          },
        }),
      ),
      order: { resource: () => 'acct-1', sequence: () => 7 },
    };
    const twin = anEvent({ eventId: 'twin' });
    const overtaken: Handler<never> = (event, work) =>
      protocol.process(snapshot, rule).then(() => rule.handle(event, work));

    expect(await protocol.process(twin, { ...rule, handle: overtaken })).toEqual(DUPLICATE);
    expect(await rowOf(protocol, twin.key)).toMatchObject({ appliedAs: snapshot.key });
  });

  it('does not record its name when its event is superseded by a newer one', async () => {
    const { process, stage } = await make();
    const ordered = (sequence: number) => ({
      handle: creditOnce(`change ${sequence}`),
      order: { resource: () => 'acct-1', sequence: () => sequence },
    });
    await process(anEvent({ eventId: 'newer' }), ordered(8));

    expect((await process(snapshot, ordered(7))).kind).toBe('superseded');
    expect((await stage.items('inbox')).map(({ id }) => id)).not.toContain('also:#change 7');
  });

  it('does not repeat its steps for a later twin, but does after the first event is cleared', async () => {
    const protocol = await make();
    const mailed: string[] = [];
    const mailing = creditOnce('invoice 7', async (event, work) => {
      await work.step('mail', async () => void mailed.push(event.id)).catch(() => {});
      return credit()(event, work);
    });
    await protocol.process(snapshot, mailing);

    expect(await protocol.process(thin, mailing)).toEqual(DUPLICATE);
    expect(mailed).toEqual(['snapshot']);
    expect(await rowOf(protocol, thin.key)).toMatchObject({ status: 'superseded', appliedAs: snapshot.key });

    await clear(protocol, snapshot.key);
    expect((await protocol.process(snapshot, mailing)).kind).toBe('processed');
    expect(mailed).toEqual(['snapshot', 'snapshot']);
  });

  it('is detected as applied even if the cancelled transaction does not return the row', async () => {
    const protocol = await make();
    await protocol.process(snapshot, creditOnce());
    protocol.stage.intercept((call) =>
      isTransaction(call)
        ? {
            before: sdkError('TransactionCanceledException', {
              CancellationReasons: [{ Code: 'None' }, { Code: 'ConditionalCheckFailed' }, { Code: 'None' }],
            }),
          }
        : undefined,
    );

    expect(await protocol.process(thin, creditOnce())).toEqual(DUPLICATE);
    expect(await rowOf(protocol, thin.key)).toMatchObject({ appliedAs: snapshot.key });
  });

  it('is not confused with a change of another name, or with an event whose ID equals its name', async () => {
    const { process, stage } = await make();

    await process(anEvent({ eventId: 'invoice 7' }), credit());
    await process(snapshot, creditOnce());
    await process(thin, creditOnce('invoice 8'));

    expect(await stage.items('accounts')).toEqual([{ accountId: 'acct-1', balance: 1500, entries: 3 }]);
  });
});
