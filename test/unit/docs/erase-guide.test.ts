import { UpdateItemCommand } from '@aws-sdk/client-dynamodb';
import { expect, it } from 'vitest';
import { hours } from '../../../lambda/core/time.ts';
import { defineSources, hmac, Permanent } from '../../../lambda/oncehook.ts';
import { TABLES } from '../../support/config.ts';
import { aHistory } from '../history/a-history.ts';
import { SHOP } from '../receive/a-receiver.ts';
import { sectionOf } from './pages.ts';

const procedure = sectionOf('docs/operations/data.md', 'Erase a customer');
const EMAIL = 'jo@example.com';
const IDS = ['paid', 'failing', 'broken'];

const sources = defineSources({
  shop: {
    provider: hmac(SHOP),
    tags: ({ body }) => [Object(body).customer],
    on: {
      paid: async ({ body }) => Object(body).email,
      failing: ({ body }) => Promise.reject(new Error(`cannot write to ${Object(body).email}`)),
      broken: async ({ body }, work) => {
        const email = await work.step('contact', async () => Object(body).email);
        throw new Permanent(`${email} has no plan`);
      },
    },
  },
});

/** The arguments of the procedure's command that starts with `name`. */
function argumentsOf(name: string): readonly string[] {
  const [, line = ''] =
    new RegExp(`^ *(?:npx oncehook|aws) (${name} .+)`, 'm').exec(procedure.replaceAll('\\\n', '')) ?? [];
  return (line.replace(' --stack Webhooks', '').match(/'[^']*'|\S+/g) ?? []).map((each) => each.replaceAll("'", ''));
}

function buildUpdate(id: string): UpdateItemCommand {
  const args = argumentsOf('dynamodb update-item');
  const flag = (name: string): string => args[args.indexOf(`--${name}`) + 1] ?? '';
  return new UpdateItemCommand({
    TableName: TABLES.inbox,
    Key: JSON.parse(flag('key').replace('stripe#evt_1PqZ', `shop#${id}`)),
    UpdateExpression: flag('update-expression'),
    ConditionExpression: flag('condition-expression'),
    ExpressionAttributeNames: JSON.parse(flag('expression-attribute-names')),
    ExpressionAttributeValues: JSON.parse(flag('expression-attribute-values')),
  });
}

it('the procedure erases a processed, a failing and a parked event, and the first is still a duplicate', async () => {
  const h = await aHistory({ sources });
  for (const id of IDS) await h.deliver(id, id, { email: EMAIL });
  const stored = async () => JSON.stringify([await h.items(), await h.items(TABLES.inbox)]);
  const run = async (name: string, id = '', ...flags: readonly string[]) => {
    const [first = '', ...rest] = argumentsOf(name).map((each) => each.replace('evt_2RsA', id));
    const { code, notes, printed } = await h.run(first, ...rest, ...flags);
    expect(code, notes).toBe(0);
    return printed;
  };
  expect(await stored()).toContain(EMAIL);

  expect(await run('events list', '', '--json')).toHaveLength(3);
  await run('events park', '', '--yes');
  for (const id of ['failing', 'broken']) await run('dlq discard', id, '--yes');
  await run('events erase', '', '--yes');
  for (const id of IDS) await h.stage.client.send(buildUpdate(id));
  h.clock.advance(hours(1));
  await h.workAll();

  expect(await run('events list', '', '--json')).toEqual([]);
  expect(await stored()).not.toMatch(/jo@example|cus_7/);
  expect(await h.json('dlq list')).toEqual([]);
  expect((await h.json('events list')).map(({ status }) => status)).toEqual(['discarded', 'discarded', 'processed']);
  expect(await h.deliver('paid')).toMatchObject({ headers: { 'x-oncehook-outcome': 'duplicate' } });
});
