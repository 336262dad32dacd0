/** The rules of `work.alsoOnce(name, facts)`, which every store must follow. */
import { describe, expect, it } from 'vitest';
import { defineSources, type Facts, type Handler, hmac, type OrderRule, type Work } from '../../lambda/oncehook.ts';
import { SHOP } from './flows/a-receiver.ts';
import { aLedger } from './history/a-bad-release.ts';
import { DEAD_LETTERS } from './receiver.ts';
import { seededRandom } from './simulated-time.ts';

export interface Payment {
  readonly shop: string;
  readonly order: string | null;
  readonly amount: number;
  readonly isPaid?: boolean;
  readonly fails?: boolean;
  readonly created?: number;
  readonly facts?: Facts | null;
}

export type NameChange = (payment: Payment, work: Pick<Work, 'alsoOnce'>) => void;

export interface Books {
  /** A handler that names the payment, and then adds a paid one to its shop's balance. */
  handlerOf(name: NameChange): Handler;
  /** @default those of the DynamoDB table */
  balances?(): Promise<Record<string, unknown>>;
}

const factsOf = ({ shop, amount, facts = { shop, amount } }: Payment) => facts ?? undefined;

const byOrder: NameChange = (payment, work) => {
  work.alsoOnce(`paid:${payment.order}`, factsOf(payment));
  if (payment.fails === true) throw new Error('down');
};

/** Step 3 of the procedure for a `TwinMismatch`. */
const renaming =
  (renamed: readonly string[], cutover = Infinity): NameChange =>
  (payment, work) => {
    const better = `paid:${payment.shop}:${payment.order}`;
    const isBetter = renamed.includes(better) || (payment.created ?? 0) > cutover;
    work.alsoOnce(isBetter ? better : `paid:${payment.order}`, factsOf(payment));
  };

const BY_SHOP: OrderRule = { resource: ({ body }) => Object(body).shop, sequence: ({ body }) => Object(body).created };

export const A: Payment = { shop: 'a', order: '1001', amount: 100 };
export const B: Payment = { shop: 'b', order: '1001', amount: 7000 };

export async function aTwinLedger(books: Books) {
  const h = await aLedger();
  const deploy = (
    name: NameChange,
    { order, ...source }: { order?: OrderRule; olderThanWindow?: 'process' } = {},
    options: object = {},
  ) => {
    const ledger = {
      provider: hmac(SHOP),
      on: { paid: { handle: books.handlerOf(name), ...(order && { order }) } },
      ...source,
    };
    h.deploySources(defineSources({ ledger }, options));
  };
  deploy(byOrder);
  const rowOf = async (id: string) => (await h.stage.items('inbox')).find((row) => row['id'] === `ledger#${id}`);
  return {
    ...h,
    deploy,
    rowOf,
    balances: books.balances ?? h.balances,
    async pay(id: string, payment: Payment) {
      await h.deliver(id, 'paid', payment, 'ledger');
      return (await rowOf(id))?.['status'];
    },
    /** Runs the command that the advice prints, if it still prints any. */
    async follow(show: string, id: string, action: 'redrive' | 'discard') {
      const { printed } = await h.run(`${show} ledger ${id}`);
      const command = printed.find((line) => line.includes(`to ${action}  `))?.split('npx oncehook ')[1];
      if (command !== undefined) await h.run(command.replaceAll("'", ''), '--yes');
      await h.workAll();
    },
  };
}

export function describeFacts(title: string, openBooks: () => Promise<Books>): void {
  const open = async () => aTwinLedger(await openBooks());

  describe(title, () => {
    it.each([{}, { facts: null }])(
      'parks the second payment without an ID whose shop is named "null" (%j)',
      async (more) => {
        const h = await open();
        const payment = { ...A, shop: 'null', order: null, ...more };

        const statuses = [await h.pay('e0', payment), await h.pay('e1', payment)];

        expect([statuses, await h.balances()]).toEqual([['processed', 'parked'], { null: 100 }]);
      },
    );

    describe.each<[string, Payment[], string[], object, object]>([
      ['two shops with one order number', [A, B], ['parked'], { a: 100 }, { a: 100 }],
      [
        'two refunds named by their charge',
        [
          { ...A, amount: -10 },
          { ...A, amount: -70 },
        ],
        ['parked'],
        { a: -10 },
        { a: -10 },
      ],
      [
        'three sessions with a placeholder for their ID',
        ['a', 'b', 'c'].map((shop) => ({ ...A, shop, order: 'none' })),
        ['parked', 'parked'],
        { a: 100 },
        { a: 100 },
      ],
    ])('%s', (_input, payments, later, balances, withoutFacts) => {
      async function sendAll(more: Partial<Payment>) {
        const h = await open();
        const statuses = [];
        for (const [n, payment] of payments.entries()) statuses.push(await h.pay(`e${n}`, { ...payment, ...more }));
        return [statuses.slice(1), await h.balances(), h.parked().length];
      }

      it('loses nothing with facts', async () => {
        expect(await sendAll({})).toEqual([later, balances, later.filter((status) => status === 'parked').length]);
      });

      it('skips the later events without facts', async () => {
        expect(await sendAll({ facts: null })).toEqual([later.map(() => 'superseded'), withoutFacts, 0]);
      });
    });

    it.each([{}, { facts: null }])('credits a session that was named while unpaid, given %j', async (more) => {
      const h = await open();
      await h.pay('unpaid', { ...A, isPaid: false, ...more });

      expect([await h.pay('paid', { ...A, ...more }), await h.balances()]).toEqual(['processed', { a: 100 }]);
    });

    it.each<[Facts | null, Facts | null, string]>([
      [{ x: 100, y: 'z' }, { y: 'z', x: '100' }, 'superseded'],
      [{ x: 1 }, { x: 1, added: 2 }, 'superseded'],
      [{ x: 1, removed: 2 }, { x: 1 }, 'superseded'],
      [null, { x: 1 }, 'superseded'],
      [{ x: 1 }, null, 'superseded'],
      [{ x: 1 }, { y: 1 }, 'parked'],
      [{ x: null }, { x: 'null' }, 'parked'],
    ])('after a holder with %j, an event with %j is %s', async (held, facts, status) => {
      const h = await open();
      await h.pay('first', { ...A, facts: held });

      expect([await h.pay('second', { ...A, facts }), await h.balances()]).toEqual([status, { a: 100 }]);
    });

    it.each([
      ['makes its change', {}],
      ['does nothing', { isPaid: false }],
      ['throws', { fails: true }],
    ])('compares a run that %s, and names the holder and the fields', async (_run, more) => {
      const h = await open();
      await h.pay('first', A);

      expect(await h.pay('twin', { ...A, ...more })).toBe('superseded');
      await h.pay('other', { ...B, ...more });

      const message = expect.stringMatching(/^ledger first has .* amount, shop\./);
      expect(h.parked()).toMatchObject([
        { parked: { reason: 'permanent', lastError: { name: 'TwinMismatch', message } } },
      ]);
    });

    it('warns of an empty run, whose replay then makes the change once for all twins', async () => {
      const h = await open();
      h.deploy((payment, work) => byOrder(Object.assign(payment, { isPaid: false }), work));
      for (const id of ['first', 'twin']) await h.pay(id, A);
      expect(await h.rowOf('twin')).toMatchObject({ status: 'processed', warnings: ['unused-name'] });

      h.deploy(byOrder);
      for (const id of ['first', 'twin']) await h.run(`events replay ledger ${id} --reason fixed --yes`);
      await h.workAll();

      expect(await h.balances()).toEqual({ a: 100 });
    });

    it('takes the name in an empty run whose warning is ignored', async () => {
      const h = await open();
      h.deploy(byOrder, {}, { ignoreWarnings: ['unused-name'] });
      await h.pay('first', { ...A, isPaid: false });

      expect(await h.pay('twin', A)).toBe('superseded');
    });

    it('keeps the name of a holder whose replay does nothing', async () => {
      const h = await open();
      await h.pay('first', A);
      h.deploy((payment, work) => byOrder(Object.assign(payment, { isPaid: false }), work));
      await h.run('events replay ledger first --reason again --yes');
      await h.workAll();
      h.deploy(byOrder);

      expect([await h.pay('twin', A), await h.pay('other', B), await h.balances()]).toEqual([
        'superseded',
        'parked',
        { a: 100 },
      ]);
    });

    it.each<[string, (h: Awaited<ReturnType<typeof open>>) => unknown]>([
      ['the name expires', (h) => h.passDays(10)],
      ['the name is cleared', (h) => h.run('inbox clear also: paid:1001 --reason x --yes')],
      ['the facts are dropped', (h) => h.deploy((payment, work) => byOrder({ ...payment, facts: null }, work))],
      ['the event is cleared', (h) => h.run('inbox clear ledger other --reason x --yes').then(() => h.passDays(10))],
      ['a discard', (h) => h.follow('inbox show', 'other', 'discard').then(() => h.passDays(20))],
      [
        'another failure',
        async (h) => {
          h.deploy(() => expect.unreachable());
          await h.pay('other', B);
          await h.passDays(10);
          h.deploy(byOrder, { olderThanWindow: 'process' });
        },
      ],
    ])('parks a mismatch again after %s', async (_change, change) => {
      const h = await open();
      await h.pay('first', A);
      await h.passDays(5);
      await h.pay('other', B);

      await change(h);
      await h.run('dlq redrive --all --process-expired --yes');
      await h.workAll();
      await h.pay('other', B);

      expect(await h.rowOf('other')).toMatchObject({ status: 'parked', lastError: { name: 'TwinMismatch' } });
      expect(await h.balances()).toEqual({ a: 100 });
    });

    it.each<[string, string, NameChange]>([
      ['parked', 'the same name', byOrder],
      ['superseded', 'a better name', renaming(['paid:b:1001'])],
      ['superseded', 'no name', () => {}],
    ])('a mismatch that a newer event has overtaken is %s if it is redriven with %s', async (status, _name, name) => {
      const h = await open();
      h.deploy(byOrder, { order: BY_SHOP });
      await h.pay('first', { ...A, created: 1 });
      await h.pay('other', { ...B, created: 1 });
      await h.pay('newer', { ...B, order: '1002', amount: 5, created: 2 });

      h.deploy(name, { order: BY_SHOP });
      await h.follow('inbox show', 'other', 'redrive');

      expect([await h.rowOf('other'), await h.balances()]).toMatchObject([{ status }, { a: 100, b: 5 }]);
    });

    it.each(['inbox show', 'events show'])(
      'applies each payment once if the advice of %s is followed twice',
      async (show) => {
        const h = await open();
        const payments = [A, B, { ...B, order: '1002', amount: 5 }];
        for (const [n, payment] of payments.entries()) await h.pay(`e${n}`, payment);
        await h.pay('parked-twin', B);
        await h.pay('false-alarm', { ...A, facts: { shop: 'A' } });
        payments.push(...[A, B].map((payment) => ({ ...payment, order: '2000', amount: 10, created: 2 })));

        for (const round of [1, 2]) {
          await h.follow(show, 'false-alarm', 'discard');
          h.deploy(renaming(['paid:b:1001'], 1));
          for (const id of ['e1', 'parked-twin']) await h.follow(show, id, 'redrive');
          expect(await h.rowOf('e1')).toMatchObject({ status: 'processed' });
          for (const [n, payment] of payments.entries()) await h.pay(`twin-${round}-${n}`, payment);
        }

        expect([await h.balances(), h.parked()]).toEqual([{ a: 110, b: 7015 }, []]);
        expect(await h.rowOf('e1')).not.toHaveProperty('dispute');
      },
    );

    it('stores only digests of the facts, and logs none', async () => {
      const h = await open();
      h.deploy(({ shop }, work) => work.alsoOnce('paid', { who: `private-${shop}` }));
      await h.pay('first', A);
      await h.pay('other', B);

      const stored = JSON.stringify([
        await h.stage.items('inbox'),
        await h.items(),
        h.queues.messages(DEAD_LETTERS),
        h.logged,
      ]);

      expect(stored).toMatch(/"facts":"who:[\w-]{8}"/);
      expect(stored).not.toContain('private-');
    });

    it.each([1, 2, 3, 4])('applies, parks or discards each payment of a random history (seed %i)', async (seed) => {
      const h = await open();
      const random = seededRandom(seed * 7919);
      const pick = <T>(all: readonly T[]) => all[Math.floor(random() * all.length)] as T;
      const payments = Array.from({ length: 9 }, (_, n) => ({ shop: `s${n}`, order: `${n % 3}`, amount: 1 }));
      const events = payments.flatMap((payment) => [1, 2].map((n) => ({ id: `${payment.shop}-${n}`, payment })));
      const send = ({ id, payment } = pick(events)) => h.pay(id, payment);
      const idsOf = async (status: string) =>
        (await h.stage.items('inbox')).flatMap((row) => (row['status'] === status ? String(row['eventId']) : []));
      const discarded = new Set<string>();
      async function crash() {
        const { promise: crashed, resolve } = Promise.withResolvers<void>();
        const at = pick(['TransactWriteItemsCommand', 'UpdateItemCommand']);
        h.stage.intercept(({ name, input }) => {
          if (name !== at || Object(input).TableName === 'history') return undefined;
          resolve();
          return { wait: new Promise(() => {}) };
        });
        await Promise.race([send(), crashed]);
        h.stage.intercept(() => undefined);
      }
      async function discard() {
        const id = pick(await idsOf('parked'));
        if ((await h.run(`dlq discard --id ledger#${id} --reason x --yes`)).code === 0) discarded.add(id);
      }
      const race = () => Promise.all([send(), send(), send()]);
      const redrive = () => h.run('dlq redrive --all --yes');
      const replay = async () => h.run(`events replay ledger ${pick(await idsOf('superseded'))} --reason x --yes`);
      const work = () => h.passDays(0.05).then(() => h.workAll());

      for (let n = 0; n < 30; n += 1)
        await pick<() => Promise<unknown>>([race, race, crash, crash, discard, redrive, replay, work])();
      await work();
      for (const event of events) if (!discarded.has(event.id)) await send(event);
      await work();

      const balances = await h.balances();
      expect(Object.values(balances)).toEqual([1, 1, 1]);
      const unapplied = events.filter(({ payment }) => !(payment.shop in balances)).map(({ id }) => id);
      const kept = new Set([...h.parked().map(({ eventId }) => eventId), ...discarded]);
      expect([[...kept].toSorted(), (await idsOf('parked')).toSorted()]).toEqual([unapplied, unapplied]);
    });
  });
}
