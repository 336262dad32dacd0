import { beforeEach, describe, expect, it } from 'vitest';
import type { Sources } from '../../../lambda/authoring/define-sources.ts';
import { decodeSource, encodeSource } from '../../../lambda/authoring/source-snapshot.ts';
import { UserError } from '../../../lambda/core/user-error.ts';
import { defineSources, stripe, twilio } from '../../../lambda/oncehook.ts';
import { postTo } from '../../support/cli/an-operator.ts';
import { createReceiver } from '../../support/receiver.ts';
import { sources } from '../../support/three-sources.ts';
import { type AProvider, aProvider } from './reconcile/a-provider.ts';

const SECRET = 'whsec_abcdefghijklmnopqrstuvwxyz012345';
const on = { 'invoice.paid': async (): Promise<void> => {} };

let scene: AProvider;
let loads: number;
beforeEach(async () => {
  scene = await aProvider('stripe');
  loads = 0;
  await scene.apply('evt_1');
  return () => scene.api.close();
});

async function loadSources(): Promise<never> {
  loads += 1;
  throw new UserError('No project here.');
}

function deploy(defined: Sources): void {
  const decoded = [...defined.values()].flatMap((source) => decodeSource(encodeSource(source)) ?? []);
  scene.deployment.sources = async () => new Map(decoded.map((source) => [source.name, source]));
}

async function run(command: string) {
  const post = postTo(await createReceiver(sources, JSON.parse(scene.secrets.value ?? '')));
  const operator = scene.operate({ loadSources, post, stdin: SECRET });
  return { code: await operator.run(...command.split(' ')), ...operator };
}

describe.each([
  'secret set stripe',
  'secret add stripe',
  'secret show stripe',
  'secret drop stripe --index 1',
  'inbox show stripe evt_1',
  'inbox list --source stripe',
  'inbox clear stripe evt_1 --reason test --yes',
  'stats --source stripe',
  'dlq list --source stripe',
  'doctor',
])('oncehook %s', (command) => {
  it('does not load the application', async () => {
    deploy(sources);

    expect([(await run(command)).code, loads]).toEqual([0, 0]);
  });

  it('works outside a project on a stack without snapshots', async () => {
    expect((await run(command)).code).toBe(0);
  });
});

it('doctor signs its probes using the deployed source snapshots, and warns if the stack has none', async () => {
  const without = await run('doctor');
  deploy(sources);

  expect(without.printed).toContainEqual(expect.stringMatching(/^warn {2}source definitions/));
  expect((await run('doctor')).printed).toContain('ok    probe of bazaar, signed: 200 ignored');
});

it('secret set rejects a secret of the wrong format using the deployed source snapshot, without loading the application', async () => {
  deploy(sources);
  const operator = scene.operate({ loadSources, stdin: 'sk_test_abcdefghijklmnopqrstuvwxyz' });

  expect([await operator.run('secret', 'set', 'stripe'), loads]).toEqual([1, 0]);
});

it('reconcile loads the application only if the source has an id function', async () => {
  scene.remember({}, {}, { type: 'charge.refunded' });
  deploy(sources);
  const plain = await scene.reconcile([], { loadSources });
  deploy(defineSources({ stripe: { provider: stripe(), on, id: ({ id }) => id } }));
  const custom = await scene.reconcile([], { loadSources });

  expect(plain.printed[0]).toContain('3 sent, 1 applied, 1 ignored, 1 missing');
  expect([loads, custom.code, custom.noted.at(-1)]).toEqual([1, 1, expect.stringContaining('in your code')]);
});

it('a source snapshot is ASCII, omits URL credentials, and is ignored if its version is unknown', () => {
  const publicUrl = 'https://user:hunter2@example.test/sms';
  const defined = defineSources({ sms: { provider: twilio(), publicUrl, on: { reçu: on['invoice.paid'] } } });
  const [snapshot = ''] = [...defined.values()].map(encodeSource);

  expect(snapshot).not.toMatch(/hunter2|ç/);
  expect(decodeSource(snapshot)?.rules.has('reçu')).toBe(true);
  expect(decodeSource(snapshot.replace('"v":2', '"v":3'))).toBeUndefined();
});
