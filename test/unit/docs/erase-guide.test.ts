import { UpdateItemCommand } from '@aws-sdk/client-dynamodb';
import { expect, it } from 'vitest';
import { type Handler, hours, Permanent } from '../../../lambda/oncehook.ts';
import { TABLES } from '../../support/config.ts';
import { aMailer, mail } from '../history/a-mailer.ts';
import { sectionOf } from './pages.ts';

const PERSONAL = /cus_7/;

const failing: Handler = ({ body }) => Promise.reject(new Error(`cannot write to ${Object(body).customer}`));
const broken: Handler = async ({ body }, work) => {
  const customer = await work.step('contact', async () => Object(body).customer);
  throw new Permanent(`${customer} has no plan`);
};

/** The arguments of each command of this program in a section of the page, in order. */
function commandsOf(heading: string, program: string): readonly (readonly string[])[] {
  const section = sectionOf('docs/operations/data.md', heading).replaceAll('\\\n', '');
  return [...section.matchAll(new RegExp(`^ *${program} (.+)`, 'gm'))].map(([, line = '']) =>
    (line.replace(' --stack Webhooks', '').match(/'[^']*'|\S+/g) ?? []).map((each) => each.replaceAll("'", '')),
  );
}

it.each([false, true])('the procedure stops and erases all of one customer, with FIFO: %s', async (isFifo) => {
  const m = await aMailer({ isFifo });
  const on = { paid: mail('receipt'), failing, broken };
  m.release('bad', { on, retryFor: hours(20) });
  const outcomes = { mailed: undefined, bounced: Permanent, unlucky: Error };
  for (const [id, Thrown] of Object.entries(outcomes)) {
    if (Thrown !== undefined) m.api.fail((to) => new Thrown(`no mail for ${to}`));
    await m.payAs('cus_7', id);
    await m.consume();
  }
  await m.payAs('cus_8', 'other');
  await m.deliver('other-broken', 'broken', { customer: 'cus_8' }, 'ledger');
  for (const type of ['failing', 'broken']) await m.deliver(type, type, {}, 'ledger');
  const repairs = { apologize: { paid: mail('apology') }, wrong: { paid: failing } };
  m.release('good', { on, repairs, retryFor: hours(20) });
  for (const name of Object.keys(repairs)) await m.run(`events repair ${name} --release bad --tag cus_7 --yes`);
  await m.pass(20);
  await m.payAs('cus_7', 'unattempted');
  const stored = async () =>
    JSON.stringify([await m.items(), await m.items(TABLES.inbox), await m.items(TABLES.outbox)]);
  expect(await stored()).toMatch(PERSONAL);

  for (const [first = '', ...rest] of commandsOf('Erase a customer', 'npx oncehook')) {
    const { code, notes } = await m.run(first, ...rest, ...(rest[0] === 'list' ? [] : ['--yes']));
    expect(code, notes).toBe(0);
    expect(notes).not.toMatch(/^Not (stopped|applied|consumed|erased)/m);
  }
  m.api.recover();
  m.release('fixed', { on: { '*': mail('receipt') }, repairs: { ...repairs, wrong: repairs.apologize } });
  await m.pass(90);

  expect(m.api.sent).toEqual(['ledger#mailed#1', 'ledger#other#1']);
  expect(await m.json('events list --tag cus_7')).toEqual([]);
  expect(await stored()).not.toMatch(PERSONAL);
  expect([m.queued(), m.inQueue('outbox'), m.inQueue('outboxDlq')]).toEqual([[], [], []]);
  expect(await m.json('dlq list')).toMatchObject([{ eventId: 'other-broken' }]);
  expect(await m.payAs('cus_7', 'mailed')).toMatchObject({ headers: { 'x-oncehook-outcome': 'duplicate' } });
});

it('the command for a stack without history erases a result, and the event is still a duplicate', async () => {
  const { payAs, stage, items } = await aMailer({ isOff: true });
  await payAs('cus_7', 'paid');
  const [args = []] = commandsOf('Erase without history', 'aws');
  const flag = (name: string): string => args[args.indexOf(`--${name}`) + 1] ?? '';
  expect(JSON.stringify(await items(TABLES.inbox))).toMatch(PERSONAL);

  await stage.client.send(
    new UpdateItemCommand({
      TableName: TABLES.inbox,
      Key: JSON.parse(flag('key').replace('stripe#evt_1PqZ', 'ledger#paid')),
      UpdateExpression: flag('update-expression'),
      ConditionExpression: flag('condition-expression'),
      ExpressionAttributeNames: JSON.parse(flag('expression-attribute-names')),
      ExpressionAttributeValues: JSON.parse(flag('expression-attribute-values')),
    }),
  );

  expect(JSON.stringify(await items(TABLES.inbox))).not.toMatch(PERSONAL);
  expect(await payAs('cus_7', 'paid')).toMatchObject({ headers: { 'x-oncehook-outcome': 'duplicate' } });
});
