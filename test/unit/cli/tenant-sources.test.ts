/** The commands that concern a source's secrets, URL or metrics, for a source with `findTenant`. */
import { beforeEach, describe, expect, it } from 'vitest';
import { decodeSource, encodeSource } from '../../../lambda/authoring/source-snapshot.ts';
import { UserError } from '../../../lambda/core/user-error.ts';
import { defineSources, stripe } from '../../../lambda/oncehook.ts';
import { anOperatorOfADeployment } from '../../support/cli/a-deployment.ts';
import { postTo } from '../../support/cli/an-operator.ts';
import { createReceiver } from '../../support/receiver.ts';

const SECRET = 'whsec_abcdefghijklmnopqrstuvwxyz012345';
const plain = { provider: stripe(), on: { 'invoice.paid': async () => {} } };
const sources = defineSources({ stripe: plain, shop: { ...plain, findTenant: async () => undefined } });
const snapshots = [...sources.values()].map(encodeSource);

let scene: Awaited<ReturnType<typeof anOperatorOfADeployment>>;
beforeEach(async () => {
  scene = await anOperatorOfADeployment();
  const deployed = snapshots.flatMap((snapshot) => decodeSource(snapshot) ?? []);
  Object.assign(scene.deployment, {
    sourceNames: [...sources.keys()],
    sourcesWithTenants: ['shop'],
    sources: async () => new Map(deployed.map((source) => [source.name, source])),
  });
});

async function run(command: string) {
  const post = postTo(await createReceiver(sources, JSON.parse(scene.secrets.value ?? '')));
  const operator = scene.operate({ post, stdin: SECRET });
  return { code: await operator.run(...command.split(' ')), ...operator };
}

describe('doctor', () => {
  const about = (source: string, lines: readonly string[]) => lines.filter((line) => line.includes(` of ${source}`));

  it('reports the secrets and probes as not checked, and still checks the other source', async () => {
    const { code, printed } = await run('doctor');

    expect(code).toBe(0);
    expect(about('shop', printed)).toEqual([
      expect.stringMatching(/^skip {2}secret of shop: not checked/),
      expect.stringMatching(/^ok {4}signatures of shop: no known tenant/),
      expect.stringMatching(/^skip {2}probe of shop: not checked.* --tenant/),
    ]);
    expect(about('stripe', printed)).toEqual(Array(3).fill(expect.stringMatching(/^ok/)));
  });

  it('does not ask for its secret if the definitions are unavailable', async () => {
    scene.deployment.sources = async () => undefined;
    const operator = scene.operate({ loadSources: () => Promise.reject(new UserError('No application.')) });

    expect(await operator.run('doctor', '--no-probes')).toBe(0);
    expect(operator.printed).toContainEqual(expect.stringMatching(/^skip {2}secret of shop/));
  });

  it('does not use a secret that the source had before it got tenants, even with --probe', async () => {
    scene.secrets.overwrite(JSON.stringify({ stripe: [SECRET], shop: [SECRET] }));

    const { printed } = await run('doctor --probe shop --probe-type invoice.paid');

    expect(about('shop', printed).map((line) => line.split(' ')[0])).toEqual(['skip', 'ok', 'skip', 'skip']);
  });
});

describe('secret', () => {
  it.each(['set shop', 'add shop', 'show shop', 'drop shop', 'set shop/acme'])(
    '%s explains where the secrets are, and changes nothing',
    async (command) => {
      const before = scene.secrets.value;

      const { code, noted } = await run(`secret ${command}`);

      expect([code, scene.secrets.value]).toEqual([1, before]);
      expect(noted.at(-1)).toContain('findTenant reads their secrets from your own store');
    },
  );

  it('drops a secret that the source had before it got tenants, without predicting an outage', async () => {
    scene.secrets.overwrite(JSON.stringify({ stripe: [SECRET], shop: [SECRET] }));

    const { code, noted } = await run('secret drop shop --index 1');

    expect(code).toBe(0);
    expect(JSON.parse(scene.secrets.value ?? '').shop ?? []).toEqual([]);
    expect(noted.join()).toContain('no longer used');
    expect(noted.join()).not.toContain('503');
  });
});

it.each(['shop', 'shop/acme'])('reconcile %s explains that it cannot check tenants', async (source) => {
  const { code, noted } = await run(`reconcile ${source}`);

  expect(code).toBe(1);
  expect(noted.at(-1)).toContain('each has its own account at the provider');
});

describe('stats', () => {
  it('has one row for all tenants of a source', async () => {
    scene.points.set('Received', [7]);

    const { code, printed } = await run('stats');

    expect(code).toBe(0);
    expect(printed).toContainEqual(expect.stringMatching(/^shop +7 /));
  });

  it('rejects a tenant instead of showing zeros for it', async () => {
    const { code, noted } = await run('stats --source shop/acme');

    expect([code, scene.asked]).toEqual([1, []]);
    expect(noted.at(-1)).toContain('Metrics are not recorded by tenant');
  });
});
