/** A replay sends only the messages that its event has never sent. */
import { describe, expect, it, onTestFinished } from 'vitest';
import { hours, toIso } from '../../../lambda/core/time.ts';
import { defineSources, type Handler, hmac, type Work } from '../../../lambda/oncehook.ts';
import { fromPglite, postgres, schemaSql } from '../../../lambda/postgres.ts';
import { SHOP } from '../../support/flows/a-receiver.ts';
import { aMailer } from '../../support/history/a-mailer.ts';
import { broken, DATED } from '../../support/history/a-shared-id.ts';
import { startPglite } from '../../support/pglite.ts';

const REPLAY = 'events replay ledger e1 --reason test';
const down: Handler = () => Promise.reject(new Error('503'));

/** The handler of `e1` emits a message for each topic in `code.topics`, to the address `code.to`. */
async function anAppliedEvent(options: typeof SHOP | typeof DATED, isSql = false) {
  const m = await aMailer();
  const code = { topics: ['receipt'], to: 'ann' };
  async function emit(_event: unknown, work: Pick<Work, 'emit'>): Promise<void> {
    for (const topic of code.topics) work.emit(topic, { to: `${topic} for ${code.to}` });
  }
  let paid: Handler = emit;
  if (isSql) {
    const pglite = await startPglite();
    onTestFinished(() => pglite.close());
    await pglite.exec(schemaSql());
    paid = postgres(async () => fromPglite(pglite)).handler(emit);
  }
  const at = toIso(m.clock.now());
  const deploy = (handler = paid) =>
    m.deploySources(defineSources({ ledger: { provider: hmac(options), on: { paid: handler } } }));
  const deliver = () => m.deliver('e1', 'paid', { at }, 'ledger');
  deploy();
  await deliver();
  return {
    ...m,
    code,
    deploy,
    resend: () => deliver().then(() => m.pass(2)),
    async operate(command: string): Promise<void> {
      expect((await m.run(`${command} --yes`)).code).toBe(0);
      await m.pass(2);
    },
    status: async () => (await m.json('events list'))[0].status,
  };
}

type Applied = Awaited<ReturnType<typeof anAppliedEvent>>;

describe.each([
  ['DynamoDB', false],
  ['SQL', true],
])('a replay of a %s handler', (_store, isSql) => {
  it('sends a new message, but no earlier one, even with another payload', async () => {
    const m = await anAppliedEvent(DATED, isSql);
    await m.dispatch();
    Object.assign(m.code, { topics: ['welcome', 'receipt', 'receipt'], to: 'bob' });

    await m
      .run(`${REPLAY} --yes`)
      .then(() => m.workAll())
      .then(m.dispatch);

    expect(m.inQueue('outbox')).toEqual(['ledger#e1#1', 'ledger#e1#2', 'ledger#e1#3']);
    await m.consume();
    expect(m.api.mailed).toEqual(['receipt for ann', 'welcome for bob', 'receipt for bob']);
  });

  it('does not send a discarded message, and keeps the record of its discard', async () => {
    const m = await anAppliedEvent(DATED, isSql);
    m.api.fail();
    await m.consume();
    await m.operate('events park ledger e1 --messages --reason check');
    await m.operate('dlq discard --queue outbox --id ledger#e1#1 --reason fraud --by ada');
    m.api.recover();

    await m.operate(REPLAY);
    await m.pass(30);

    expect(m.api.mailed).toEqual([]);
    expect((await m.run('events show ledger e1')).printed.join('\n')).toMatch(/discarded.*ada.*fraud/s);
  });

  it('on day 13 mails one receipt, although the consumer is then two days behind', async () => {
    const m = await anAppliedEvent(DATED, isSql);
    await m.consume();
    await m.passDays(13);

    await m
      .run(`${REPLAY} --yes`)
      .then(() => m.workAll())
      .then(m.dispatch);
    await m.passDays(2).then(m.consume);

    expect([m.api.mailed, await m.status()]).toEqual([['receipt for ann'], 'processed']);
  });
});

describe.each([
  ['with a time', DATED],
  ['without a time', SHOP],
])('an event %s', (_name, options) => {
  /** Each starts on day 13, and lets the handler run again after the consumer has forgotten the message. */
  const DELAYS: Record<string, (m: Applied) => Promise<unknown>> = {
    async 'is resent while its replay is parked'(m) {
      m.deploy(broken);
      await m.operate(REPLAY);
      await m.passDays(2).then(() => m.deploy());
      await m.resend();
    },
    async 'is resent after inbox clear'(m) {
      await m.operate('inbox clear ledger e1 --reason first');
      await m.passDays(2);
      await m.resend();
    },
    async 'has a replay that fails for hours'(m) {
      m.clock.advance(hours(22));
      m.deploy(down);
      await m.operate(REPLAY);
      m.clock.advance(hours(3));
      m.deploy();
      await m.pass(60);
    },
  };

  it.each(Object.entries(DELAYS))('that %s is applied without a second receipt', async (_how, delay) => {
    const m = await anAppliedEvent(options);
    await m.consume();
    await m.passDays(13);

    await delay(m);

    expect([m.api.sent.length, await m.status(), await m.json('dlq list')]).toEqual([1, 'processed', []]);
  });
});
