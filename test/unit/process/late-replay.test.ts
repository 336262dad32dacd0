/** A replay that starts within the dedup window, and runs after the consumer has forgotten the event's messages. */
import { describe, expect, it } from 'vitest';
import { hours, toIso } from '../../../lambda/core/time.ts';
import { UserError } from '../../../lambda/core/user-error.ts';
import { defineSources, type Handler, hmac } from '../../../lambda/oncehook.ts';
import { SHOP } from '../../support/flows/a-receiver.ts';
import { aMailer, mail } from '../../support/history/a-mailer.ts';
import { broken, DATED } from '../../support/history/a-shared-id.ts';

const receipt = mail('receipt');
const down: Handler = () => Promise.reject(new Error('503'));

describe.each([
  ['with a time', DATED],
  ['without a time', SHOP],
])('an event %s', (_name, options) => {
  async function anAppliedEvent(paid = receipt) {
    const m = await aMailer();
    const at = toIso(m.clock.now());
    const deploy = (handler: Handler) =>
      m.deploySources(defineSources({ ledger: { provider: hmac(options), on: { paid: handler } } }));
    const deliver = () => m.deliver('e1', 'paid', { customer: 'ann', at }, 'ledger');
    deploy(paid);
    await deliver();
    return {
      ...m,
      deploy,
      resend: () => deliver().then(() => m.pass(2)),
      async operate(command: string): Promise<number> {
        const { code } = await m.run(`${command} --yes`);
        await m.pass(2);
        return code;
      },
      /** The number of emails, the event's status, and the error if it is parked. */
      async state() {
        const row = Object((await m.stage.items('inbox')).find(({ id }) => id === 'ledger#e1'));
        return [m.api.sent.length, row.status, ...(row.status === 'parked' ? [row.lastError.name] : [])];
      },
    };
  }
  type Applied = Awaited<ReturnType<typeof anAppliedEvent>>;

  const REPLAY = 'events replay ledger e1 --reason test';
  const CLEAR = 'inbox clear ledger e1 --reason first';
  const PARKED = [1, 'parked', 'MessagesForgotten'];

  async function resendParkedReplay(m: Applied, paid: Handler): Promise<void> {
    m.deploy(broken);
    await m.operate(REPLAY);
    await m.passDays(2);
    m.deploy(paid);
    await m.resend();
  }

  /** Each starts on day 13, and lets the handler run again on day 15. */
  const DELAYS: Record<string, (m: Applied, paid: Handler) => Promise<unknown>> = {
    'is resent while its replay is parked': resendParkedReplay,
    async 'is resent after inbox clear'(m) {
      await m.operate(CLEAR);
      await m.passDays(2);
      await m.resend();
    },
    async 'has a replay that fails until then'(m, paid) {
      m.clock.advance(hours(22));
      m.deploy(down);
      await m.operate(REPLAY);
      m.clock.advance(hours(3));
      m.deploy(paid);
      await m.pass(60);
    },
  };

  describe.each(Object.entries(DELAYS))('that %s', (_how, delay) => {
    async function delayed(paid = receipt) {
      const m = await anAppliedEvent(paid);
      await m.consume();
      await m.passDays(13);
      await delay(m, paid);
      return m;
    }

    it('is parked, until a redrive accepts a second email', async () => {
      const m = await delayed();
      expect(await m.state()).toEqual(PARKED);

      expect([await m.operate('dlq redrive --all'), await m.state()]).toEqual([2, PARKED]);
      expect([await m.operate('dlq redrive --id e1 --process-expired'), await m.state()]).toEqual([
        0,
        [2, 'processed'],
      ]);
    });

    it('sends no email after a discard and another resend', async () => {
      const m = await delayed();

      await m.operate('dlq discard --id e1 --reason test');
      await m.resend();

      expect([m.api.sent.length, await m.json('dlq list')]).toMatchObject([1, [{ reason: 'expired' }]]);
    });

    it('is applied if it has emitted nothing', async () => {
      expect(await (await delayed(async () => {})).state()).toEqual([0, 'processed']);
    });

    it('is applied if its message was consumed so late that it is still remembered', async () => {
      const m = await anAppliedEvent();
      m.clock.advance(hours(72));
      await m.consume();
      await m.passDays(10);

      await delay(m, receipt);

      expect(await m.state()).toEqual([1, 'processed']);
    });
  });

  async function clearedOnDay13() {
    const m = await anAppliedEvent();
    await m.consume();
    await m.passDays(13);
    await m.operate(CLEAR);
    return m;
  }

  it('is parked if it was already old when it was replayed, but its message was not', async () => {
    const m = await anAppliedEvent(broken);
    await m.passDays(15);
    m.deploy(receipt);
    await m.operate('dlq redrive --id e1');
    await m.passDays(13);

    await resendParkedReplay(m, receipt);

    expect(await m.state()).toEqual(PARKED);
  });

  it('needs --process-expired beside --process-unconfirmed', async () => {
    const m = await clearedOnDay13();
    const results = [Object.assign(new Error('503'), { status: 503 })];
    m.deploy((event, work) => work.step('call', async () => results.pop() ?? 'ok').then(() => receipt(event, work)));
    await m.resend();
    await m.passDays(2);
    const redrive = async (flag: string) => [
      await m.operate(`dlq redrive --id e1 --process-unconfirmed${flag}`),
      ...(await m.state()),
    ];

    expect(await redrive('')).toEqual([2, 1, 'parked', 'FailedCall']);
    expect(await redrive(' --process-expired')).toEqual([0, 2, 'processed']);
  });

  it('is applied by a replay with --repeat-messages, although its row was cleared without that flag', async () => {
    const m = await clearedOnDay13();
    await m.passDays(2);

    await m.operate(`${REPLAY} --repeat-messages`);

    expect(await m.state()).toEqual([2, 'processed']);
  });

  it('loses the decision of --repeat-messages with the next clear', async () => {
    const m = await anAppliedEvent();
    await m.consume();
    await m.passDays(13);
    m.deploy(broken);
    await m.operate(`${REPLAY} --repeat-messages`);
    m.deploy(receipt);

    await m.operate(CLEAR);
    await m.passDays(2);
    await m.resend();

    expect(await m.state()).toEqual(PARKED);
  });

  async function parkedWithFlag() {
    const m = await anAppliedEvent();
    await m.consume();
    await m.passDays(13);
    m.deploy(broken);
    await m.operate(`${REPLAY} --repeat-messages`);
    m.deploy(receipt);
    await m.passDays(2);
    return m;
  }

  it('keeps the decision of --repeat-messages for a plain redrive, but not once it is applied', async () => {
    const m = await parkedWithFlag();

    await m.operate('dlq redrive --id e1');

    expect(await m.state()).toEqual([2, 'processed']);
    // A clear by 0.24.0 would leave the attribute in place.
    expect(await m.stage.items('inbox')).not.toContainEqual(expect.objectContaining({ mayRepeatMessages: true }));
  });

  it('loses the decision of --repeat-messages with a discard', async () => {
    const m = await parkedWithFlag();

    await m.operate('dlq discard --id e1 --reason test');
    await m.resend();
    expect([m.api.sent.length, await m.json('dlq list')]).toMatchObject([1, [{ reason: 'expired' }]]);

    await m.operate('dlq redrive --id e1 --process-expired');
    expect(await m.state()).toEqual([2, 'processed']);
  });

  it('is freed by --process-expired if the operator cannot read the dedup window', async () => {
    const m = await clearedOnDay13();
    await m.passDays(2);
    await m.resend();
    m.deployment.inspection = () => Promise.reject(new UserError('access denied'));

    await m.operate('dlq redrive --id e1 --process-expired');

    expect(await m.state()).toEqual([2, 'processed']);
  });

  it('is not shown with a message that was never consumed', async () => {
    const m = await clearedOnDay13();
    await m.passDays(2);
    await m.resend();

    const { printed } = await m.run('events show ledger e1');

    expect(printed.join('\n')).toContain('may have applied it');
  });

  it.each<[string, (m: Applied) => Promise<unknown>]>([
    ['its retry', (m) => m.pass(30)],
    [
      'events retry',
      (m) =>
        m
          .run('events retry ledger e1 --yes')
          .then(() => m.workAll())
          .then(m.consume),
    ],
  ])('keeps the decision of --process-expired for %s', async (_name, retry) => {
    const m = await clearedOnDay13();
    await m.passDays(2);
    await m.resend();
    m.deploy(down);
    await m.operate('dlq redrive --id e1 --process-expired');

    m.deploy(receipt);
    await retry(m);

    expect(await m.state()).toEqual([2, 'processed']);
  });
});
