import { beforeEach, describe, expect, it } from 'vitest';
import { decodeEnvelope } from '../../../../lambda/core/queue/envelope-codec.ts';
import { anOperatorOfADeployment } from '../../../support/cli/a-deployment.ts';
import { dlqOf, parked } from './a-dlq.ts';

let scene: Awaited<ReturnType<typeof anOperatorOfADeployment>>;
beforeEach(async () => {
  scene = await anOperatorOfADeployment({ hasDeliveries: true });
});

const { dlq, ...commands } = dlqOf(() => scene);
const run = (line: string) => commands.run(...line.split(' '));
const park = (source: string, eventId = '1001') => dlq().put(parked(eventId, { source }));
const sourcesIn = (messages: readonly { body: string }[]) => messages.map(({ body }) => decodeEnvelope(body).source);

describe('parked events of two tenants and of a source without tenants, all with one ID', () => {
  beforeEach(() => {
    Object.assign(scene.deployment, { sourcesWithTenants: ['bazaar'] });
    for (const source of ['bazaar/acme', 'bazaar/acme2', 'stripe']) park(source);
  });

  it('have a plain source in JSON, and a tenant only where there is one', async () => {
    const listed = (await run('list --json')).json();

    expect(listed).toMatchObject([{ source: 'bazaar', tenant: 'acme' }, { tenant: 'acme2' }, { source: 'stripe' }]);
    expect(listed[2]).not.toHaveProperty('tenant');
  });

  it.each([
    ['--source bazaar', ['bazaar/acme', 'bazaar/acme2']],
    ['--source bazaar/acme', ['bazaar/acme']],
    ['--tenant acme', ['bazaar/acme']],
    ['--source stripe --tenant acme', []],
  ])('are filtered by %s', async (filter, sources) => {
    const { printed } = await run(`list ${filter}`);

    expect(printed.slice(1).map((line) => / (\S+) 1001 /.exec(line)?.[1])).toEqual(sources);
  });

  it('have their tenants named if --tenant matches none', async () => {
    const { noted } = await run('redrive --tenant Acme');

    expect(noted).toContain('  tenant: acme (1), acme2 (1)');
    expect(scene.queues.events.sent).toEqual([]);
  });

  it.each(['1001', 'bazaar#1001'])('are all named, and none is changed, by --id %s', async (id) => {
    const { code, noted } = await run(`discard --id ${id} --reason test --yes`);

    expect([code, dlq().stored.length]).toEqual([1, 3]);
    expect(noted.join()).toMatch(/bazaar\/acme#1001, bazaar\/acme2#1001.*--tenant/);
  });

  it.each(['--tenant acme', '--id 1001 --tenant acme', '--id bazaar#1001 --tenant acme', '--id bazaar/acme#1001'])(
    'are redriven for one tenant by %s',
    async (selection) => {
      const { json } = await run(`redrive ${selection} --json`);

      expect(json()).toMatchObject([{ name: 'bazaar/acme 1001', tenant: 'acme', kind: 'redriven' }]);
      expect(sourcesIn(scene.queues.events.sent)).toEqual(['bazaar/acme']);
      expect(sourcesIn(dlq().stored)).toEqual(['bazaar/acme2', 'stripe']);
    },
  );

  it('are not changed if the source and --tenant name different tenants', async () => {
    const { code } = await run('discard --source bazaar/acme --tenant acme2 --reason test --yes');

    expect([code, dlq().stored.length]).toEqual([1, 3]);
  });

  it("are shown by --tenant, and keep the tenant in the suggestion for an ID that isn't there", async () => {
    expect((await run('show 1001 --tenant acme2')).printed[0]).toBe('bazaar/acme2 1001');
    expect((await run('show 1002 --tenant acme')).noted.join()).toContain('dlq list --tenant acme');
  });
});

it.each(['1001', 'bazaar/acme#1001', 'stripe#evt_1'])(
  "the ID %s does not select a tenant's event unless the tenant is named",
  async (key) => {
    park('bazaar/evil', key);

    const refused = await run(`redrive --id ${key}`);

    expect([refused.code, scene.queues.events.sent]).toEqual([1, []]);
    expect(refused.noted.join()).toContain(`bazaar/evil#${key}`);
    expect((await run(`redrive --id ${key} --tenant evil`)).code).toBe(0);
  },
);

it("a redrive keeps the tenant, and uses the message group that the source's tenants share", async () => {
  const source = `bazaar/${'t'.repeat(100)}`;
  park(source);

  await run('redrive --all');

  expect(sourcesIn(scene.queues.events.sent)).toEqual([source]);
  expect(scene.queues.events.sent[0]?.group).toBe('bazaar');
});

it.each([
  ['bazaar', '2 parked repairs', 'repair:fix:bazaar '],
  ['bazaar --tenant acme', '1 parked repair', 'repair:fix:bazaar/acme '],
])('a redrive of --source %s names the repairs that it leaves in one command', async (source, count, suggested) => {
  for (const tenant of ['acme', 'beta']) park(`repair:fix:bazaar/${tenant}`);

  const { noted } = await run(`redrive --source ${source}`);

  expect(noted.filter((line) => line.startsWith('Left out'))).toEqual([
    expect.stringContaining(`${count}. To include repairs, run: npx oncehook dlq redrive --source ${suggested}`),
  ]);
});

it.each([
  ['outbox', {}],
  ['deliveries', { target: 'crm' }],
] as const)("--tenant selects one tenant's messages in the %s DLQ", async (queue, attributes) => {
  const deadLetters = scene.queues[`${queue}Dlq`];
  for (const id of ['bazaar/acme#1001#1', 'bazaar/beta#bazaar/acme#1001#1', 'stripe#/acme#1'])
    deadLetters.put('{}', { id, topic: 'receipt', ...attributes });

  expect((await run(`list --queue ${queue} --tenant acme --json`)).json()).toMatchObject([{ tenant: 'acme' }]);
  await run(`redrive --queue ${queue} --tenant acme`);

  expect(scene.queues[queue].sent).toMatchObject([{ attributes: { id: 'bazaar/acme#1001#1' } }]);
  expect(deadLetters.stored).toHaveLength(2);
});
