/** The warnings that are only log lines, from the bundled functions. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { startWithEntry } from '../support/deep-doctor.ts';
import { standardDelivery } from '../support/providers/official-senders.ts';

const SOURCES = `import { defineSources, standardWebhooks, tables } from 'oncehook';
  const Key = { accountId: 'a' };
  const ordered = (at) => ({ order: { resource: () => 'a', sequence: () => at }, handle: async () => {} });
  const on = {
    opened: async (_, work) => work.write({ Put: { TableName: tables.accounts, Item: { ...Key, purse: { cents: 1 } } } }),
    read: async (_, work) => void (await work.get({ TableName: tables.accounts, Key, attributes: ['purse.cents'] })),
    text: ordered('2026-11-30T10:00:00Z'),
    seconds: ordered(1800000000),
  };
  export const sources = defineSources({ shop: { provider: standardWebhooks(), on } });
`;

let started: Awaited<ReturnType<typeof startWithEntry>>;
beforeAll(async () => {
  started = await startWithEntry(() => SOURCES);
});
afterAll(() => started?.stop());

async function deliver(type: string): Promise<unknown> {
  const { secrets, apiUrl } = started.aws;
  const { body, headers } = standardDelivery(secrets['shop']?.[0] ?? '', `msg_${type}`, type, {});
  return (await fetch(`${apiUrl}/webhooks/shop`, { method: 'POST', body, headers })).json();
}

it.each([
  ['opened', 'read', 'processed', 'only top-level attributes'],
  ['text', 'seconds', 'superseded', 'multiply the seconds by 1000'],
])('after the event %s, the event %s is %s, with a warning', async (first, second, outcome, advice) => {
  await deliver(first);

  expect(await deliver(second)).toMatchObject({ outcome });

  const { fields } = await started.aws.logs.waitFor((line) => JSON.stringify(line).includes(advice));
  expect(fields).toMatchObject({ level: 'WARN' });
  expect(JSON.stringify(fields)).not.toMatch(/purse|1800000000/);
});
