/** Follows the worked examples for wrong `alsoOnce` names with the manual's own code, commands and output. */
import { expect, it } from 'vitest';
import { type Handler, verbatim, type Work } from '../../../lambda/oncehook.ts';
import { sectionLinkedIn } from '../../support/docs/linked-advice.ts';
import { blocksOf, textOf } from '../../support/docs/pages.ts';
import { aLedger, credit } from '../../support/history/a-bad-release.ts';
import { loadModule } from './load-sample.ts';

const PAGE = 'docs/reference/advice.md';
const SHARED_NAME = 'docs/operations/shared-name.md';
const SUSPECT_NAME = 'docs/operations/suspect-name.md';
const UNUSED_NAME = 'docs/operations/unused-name.md';
const WITH_STEPS = 'docs/reference/recovery.md#a-twinmismatch-in-a-handler-with-steps';

type Ledger = Pick<Awaited<ReturnType<typeof aLedger>>, 'run' | 'workAll'>;
/** Returns true if the handler continues. */
type NamePayment = (
  work: Work,
  body: { shop: string; order: string; amount: number; created: number },
) => true | undefined;

/** The code blocks of a page or section. The manual's source `stripe` is `ledger` here. */
const blocksIn = (link: string) =>
  [
    ...(link.includes('#') ? sectionLinkedIn(`node_modules/oncehook/${link}`) : textOf(link))
      .replaceAll(' --stack Webhooks-live', '')
      .replaceAll('stripe', 'ledger')
      .matchAll(/```(\w+)\n(.+?)\n *```/gs),
  ].map(([, language, code = '']) => ({ language, lines: code.split('\n').map((line) => line.trim()) }));

/** Runs each command of a section, and compares it with any output that follows. `before` does the other steps. */
async function follow(h: Ledger, link: string, before: (command: string) => unknown): Promise<void> {
  let [printed, notes]: [readonly string[], string] = [[], ''];
  for (const { language, lines } of blocksIn(link)) {
    if (language === 'text') expect(notes).toContain(lines.join('\n'));
    if (language === 'json') {
      const rows = printed.map((line) => JSON.parse(line)).toSorted((a, b) => a.eventId.localeCompare(b.eventId));
      expect(rows).toMatchObject(lines.map((line) => JSON.parse(line)));
    }
    for (const line of language === 'sh' ? lines : []) {
      await before(line);
      const [, command = '', wanted = ''] = /^npx oncehook (.+?)(?: \| grep -F '(.+)')?$/.exec(line) ?? [];
      const result = await h.run(
        command.replace(/'.+'/, 'TEXT') + (/ show |(events|dlq) list/.test(line) ? '' : ' --yes'),
      );
      expect(result.code, `${line}\n${result.notes}`).toBe(0);
      [printed, notes] = [result.printed.filter((each) => each.includes(wanted)), result.notes];
      if (/redrive|replay/.test(line)) await h.workAll();
    }
  }
}

const byOrder: NamePayment = (work, { order, amount }) => {
  work.alsoOnce(`paid:${order}`, { amount });
  return true;
};

/** A page's sample, without the write that stands for the reader's own. */
const sampleOn = (page: string, language: string): string =>
  blocksOf(page)
    .find((block) => block.language === language)
    ?.code.replace(/work\.write.*/, '') ?? '';

function loadNamePayment(): NamePayment {
  const code = `${sampleOn(SHARED_NAME, 'ts').replace('= []', "= ['paid:shop-b:900']")}
    export function renamed(work, body) { ${sampleOn(SHARED_NAME, 'js')} return true; }`;
  return loadModule<NamePayment>(code)['renamed'] ?? expect.fail();
}

/** @param payOut The handler's step, which returns the amount to book. */
async function twoShops(payOut?: (work: Work, amount: number) => Promise<number>) {
  const h = await aLedger();
  function deploy(name: NamePayment): void {
    const paid: Handler = async (event, work) => {
      const { shop, order, amount, created } = Object(event.body);
      if (!name(work, { shop, order, amount, created: Date.parse(created) / 1000 })) return;
      await credit((await payOut?.(work, amount)) ?? amount)({ ...event, id: shop }, work);
    };
    h.release(name.name, { on: { paid } });
  }
  deploy(byOrder);
  return {
    ...h,
    deploy,
    send: (id: string, shop: string, order: string, amount: number, created = '2026-11-30') =>
      h.deliver(id, 'paid', { shop, order, amount, created }, 'ledger'),
  };
}

it('the TwinMismatch example credits each payment once, also for late twins and after the cutover', async () => {
  const h = await twoShops();
  const payments = [
    ['shop-a', '1001', 4900],
    ['shop-b', '1001', 7000],
    ['shop-a', '1002', 2500],
    ['shop-b', '1002', 2500],
    ['shop-a', '1001', 4900],
  ] as const;
  for (const [n, [shop, order, amount]] of payments.entries()) await h.send(`evt_${n + 1}`, shop, order, amount);
  expect(await h.balances()).toEqual({ 'shop-a': 7400 });

  await follow(h, SHARED_NAME, (line) => line.includes('redrive') && h.deploy(loadNamePayment()));
  for (const [n, [shop, order, amount]] of payments.entries()) await h.send(`late_${n}`, shop, order, amount);
  for (const [n, shop] of ['shop-a', 'shop-b', 'shop-b'].entries())
    await h.send(`new_${n}`, shop, '2000', 1, '2099-01-02');
  await h.send('booked_by_hand', 'shop-b', '900', 300);

  expect([await h.balances(), h.parked()]).toEqual([{ 'shop-a': 7401, 'shop-b': 9501 }, []]);
});

it('the example of one payment that was reported twice discards the second report', async () => {
  const h = await twoShops();
  await h.send('evt_1', 'shop-a', '1001', 4900);
  await h.send('evt_2', 'shop-a', '1001', 7000);
  expect(h.parked()).toHaveLength(1);

  await follow(h, `${PAGE}#twinmismatch`, () => undefined);

  expect([await h.balances(), h.parked()]).toEqual([{ 'shop-a': 4900 }, []]);
});

it('the example with steps makes the payout that two events shared, and books its own amount', async () => {
  const bank = new Map<string, number>();
  let isDown = true;
  const h = await twoShops(async (work, amount) => {
    const paid = await work.step('pay', async (key) => Number(bank.set(key, bank.get(key) ?? amount).get(key)));
    if (isDown) throw new Error('down');
    return paid;
  });
  async function sendBoth(): Promise<void> {
    await h.send('evt_1', 'shop-a', '1001', 4900);
    await h.send('evt_2', 'shop-b', '1001', 7000);
  }
  await sendBoth();
  isDown = false;
  await sendBoth();
  expect([...bank.values()]).toEqual([4900]);

  await follow(h, WITH_STEPS, (line) => line.includes('clear') && h.deploy(loadNamePayment()));

  expect([[...bank.values()], await h.balances()]).toEqual([[4900, 7000], { 'shop-a': 4900, 'shop-b': 7000 }]);
});

it('the unused-name example credits the skipped payment and the pending one, each once', async () => {
  const h = await aLedger();
  const handler =
    (isFixed: boolean): Handler =>
    async (event, work) => {
      const { order, isPaid } = Object(event.body);
      if (isPaid || !isFixed) work.alsoOnce(`order:${order}`);
      if (isPaid) await credit(500)({ ...event, id: order }, work);
    };
  const send = (id: string, order: string, isPaid = true) => h.deliver(id, 'paid', { order, isPaid }, 'ledger');
  h.release('bad', { on: { paid: handler(false) } });
  await send('evt_1', '1001', false);
  await send('evt_2', '1001');
  await send('evt_3', '1002', false);
  for (const id of ['evt_4', 'evt_5']) await send(id, '1003');
  h.release('fixed', { on: { paid: handler(true) } });

  await follow(
    h,
    UNUSED_NAME,
    (line) => line.includes('clear') && h.run('inbox clear also: order:1002 --reason unused-name --yes'),
  );
  expect(await h.balances()).toEqual({ 1001: 500, 1003: 500 });
  for (const order of ['1001', '1002', '1003']) await send(`late_${order}`, order);

  expect(await h.balances()).toEqual({ 1001: 500, 1002: 500, 1003: 500 });
});

it('the suspect-name example credits the skipped order, and skips a late twin of the applied one', async () => {
  const h = await aLedger();
  function deploy(code: string): void {
    const { paid = expect.fail() } = loadModule<Handler>(
      `export async function paid({ body: order }, work) { ${code} await credit(500)({ id: String(order.number) }, work); }`,
      { credit, verbatim },
    );
    h.release(String(code.length), { on: { paid } });
  }
  const send = (id: string, number: number) => h.deliver(id, 'paid', { number, amount: 500 }, 'ledger');
  deploy("work.alsoOnce('paid:' + order.orderId, { amount: order.amount });");
  await send('evt_1', 1001);
  await send('evt_2', 1002);

  deploy(sampleOn(SUSPECT_NAME, 'js'));
  await follow(h, SUSPECT_NAME, () => undefined);
  for (const number of [1001, 1002, 1003]) await send(`late_${number}`, number);

  expect(await h.balances()).toEqual({ 1001: 500, 1002: 500 });
});

it('the printed advice for suspect-name leads to its procedure', async () => {
  const h = await twoShops();
  await h.deliver('evt_1', 'paid', { shop: 'shop-a', amount: 4900 }, 'ledger');

  const { printed } = await h.run('inbox show ledger evt_1');

  expect(sectionLinkedIn(printed.join('\n'))).toContain('operations/suspect-name.md');
});
