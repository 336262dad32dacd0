import { describe, expect, it } from 'vitest';
import { MAX_VALUE_BYTES } from '../../../../cli/secret/secret-lists.ts';
import { aSecretStore } from '../../../support/cli/a-secret-store.ts';
import { anOperator } from '../../../support/cli/an-operator.ts';
import { BOTH, deploymentWith, GITHUB_NEW, GITHUB_OLD, STATE, secret } from './run-secret.ts';

const NO_PLAIN_LINE = 'The secret contains a line break or another control character. Provide a single line.';

describe('dropping a secret that signed events recently', () => {
  it.each([
    [14, 1],
    [16, 0],
  ])('%i minutes after the new one was added exits with %i', async (minutes, code) => {
    const store = aSecretStore(BOTH);
    const openDeployment = deploymentWith(store, { Received: [5] });
    const operator = anOperator({ readLocalState: () => STATE, openDeployment });
    const stored = { ...(await store.read()), createdAt: operator.context.clock.now() - minutes * 60_000 };
    Object.assign(store, { read: async () => stored });

    expect(await operator.run('secret', 'drop', 'github')).toBe(code);
  });

  it.each<[string, string | undefined, string[], number, string[]]>([
    ['keeps it if the operator declines', 'n', [], 1, [GITHUB_NEW, GITHUB_OLD]],
    ['drops it if the operator confirms', 'y', [], 0, [GITHUB_NEW]],
    ['drops it with --yes', 'n', ['--yes'], 0, [GITHUB_NEW]],
    ['keeps it without a terminal', undefined, [], 1, [GITHUB_NEW, GITHUB_OLD]],
    ['drops it with --yes and without a terminal', undefined, ['--yes'], 0, [GITHUB_NEW]],
  ])('warns, and %s', async (_title, typed, flags, code, left) => {
    const store = aSecretStore(BOTH);
    const openDeployment = deploymentWith(store, { Received: [5], PreviousSecret: [2, 1] });
    const operator = anOperator({ ...(typed && { typed }), readLocalState: () => STATE, openDeployment });

    expect(await operator.run('secret', 'drop', 'github', ...flags)).toBe(code);

    expect(JSON.parse(store.value ?? '').github).toEqual(left);
    expect(operator.noted.join('\n')).toContain('signed 3 events in the last 15 minutes');
  });

  const ONLY = JSON.stringify({ github: [GITHUB_NEW] });

  it.each([
    ['the current secret', BOTH, '1', { Received: [5], PreviousSecret: [3] }, 'signed 2 events'],
    ['the previous secret', BOTH, '2', { Received: [5], PreviousSecret: [3] }, 'signed 3 events'],
    ['the only secret', ONLY, '1', { Received: [3], PreviousSecret: [3] }, 'signed 3 events'],
    ['a secret whose use is unknown', BOTH, '2', new Error('Rate exceeded'), 'Rate exceeded'],
  ])('needs --yes for %s, when --index names it', async (_which, stored, index, metrics, warning) => {
    const store = aSecretStore(stored);
    const operator = anOperator({ readLocalState: () => STATE, openDeployment: deploymentWith(store, metrics) });

    expect([await operator.run('secret', 'drop', 'github', '--index', index), store.writes]).toEqual([1, 0]);
    expect(operator.noted.join('\n')).toMatch(new RegExp(`${warning}.*Add --yes`, 's'));
    expect([await operator.run('secret', 'drop', 'github', '--index', index, '--yes'), store.writes]).toEqual([0, 1]);
  });

  it.each([
    ['1', { Received: [3], PreviousSecret: [3] }],
    ['2', { Received: [3] }],
  ])('does not ask about secret %s if only the other one is in use', async (index, metrics) => {
    const openDeployment = deploymentWith(aSecretStore(BOTH), metrics);
    const operator = anOperator({ readLocalState: () => STATE, openDeployment });

    expect(await operator.run('secret', 'drop', 'github', '--index', index)).toBe(0);
  });
});

describe('a new secret', () => {
  it("replaces all of its source's secrets with set, and leaves other sources unchanged", async () => {
    const { code, value } = await secret(['set', 'github'], aSecretStore(BOTH), { stdin: 'another-secret,-long-too' });

    expect(code).toBe(0);
    expect(value).toEqual({ github: ['another-secret,-long-too'], other: 'odd' });
  });

  it('is stored ahead of the existing one with add', async () => {
    const store = aSecretStore(JSON.stringify({ github: [GITHUB_OLD] }));

    const { value } = await secret(['add', 'github'], store, { stdin: GITHUB_NEW });

    expect(value).toEqual({ github: [GITHUB_NEW, GITHUB_OLD] });
  });

  it('is read from a hidden prompt in a terminal', async () => {
    const { value, asked } = await secret(['set', 'github'], aSecretStore(), { typed: GITHUB_NEW });

    expect(asked).toEqual(['Secret for github (not shown): ']);
    expect(value).toEqual({ github: [GITHUB_NEW] });
  });

  it.each([
    ['a line feed', `${GITHUB_NEW}\n`, GITHUB_NEW],
    ['a carriage return and a line feed', `${GITHUB_NEW}\r\n`, GITHUB_NEW],
    ['an empty line', `${GITHUB_NEW}\n\n`, GITHUB_NEW],
  ])('may end with %s', async (_what, stdin, expected) => {
    const { value } = await secret(['set', 'github'], aSecretStore(), { stdin });

    expect(value).toEqual({ github: [expected] });
  });

  it.each([
    ['is empty', 'github', '', 'The secret is empty. Nothing was changed.'],
    ['is one line break', 'github', '\n', 'The secret is empty. Nothing was changed.'],
    ['is blank', 'github', '   \n', 'The secret is empty. Nothing was changed.'],
    ['has two lines', 'github', `${GITHUB_NEW}\nmore`, NO_PLAIN_LINE],
    ['contains a raw Backspace character', 'github', `${GITHUB_NEW}\u007f`, NO_PLAIN_LINE],
    [
      'has 13 bytes',
      'github',
      'x'.repeat(13),
      'The secret is shorter than 14 bytes. Nothing was changed. Correct it, or add --verbatim if it is right.',
    ],
    [
      'has 23 bytes',
      'bazaar',
      Buffer.alloc(23).toString('base64'),
      'The secret is shorter than 24 bytes. Nothing was changed. Correct it, or add --verbatim if it is right.',
    ],
    [
      'is not base64',
      'bazaar',
      `whsec_${'-'.repeat(32)}`,
      'The secret is not padded base64 after whsec_. Nothing was changed.',
    ],
  ])('is rejected if it %s', async (_what, source, stdin, message) => {
    for (const verb of ['set', 'add']) {
      const { code, store, noted } = await secret([verb, source], aSecretStore(BOTH), { stdin });

      expect({ code, noted, value: store.value }).toEqual({ code: 1, noted: [`oncehook: ${message}`], value: BOTH });
    }
  });

  it('is accepted at exactly the minimum length', async () => {
    const github = await secret(['set', 'github'], aSecretStore(), { stdin: 'x'.repeat(14) });
    const bazaar = await secret(['set', 'bazaar'], aSecretStore(), { stdin: Buffer.alloc(24, 1).toString('base64') });

    expect([github.code, bazaar.code]).toEqual([0, 0]);
  });

  it('is rejected if it is already stored', async () => {
    const store = aSecretStore(JSON.stringify({ github: [GITHUB_OLD] }));

    const { code, noted } = await secret(['add', 'github'], store, { stdin: GITHUB_OLD });

    expect({ code, writes: store.writes }).toEqual({ code: 1, writes: 0 });
    expect(noted).toEqual(['oncehook: github already has this secret. Nothing was changed.']);
  });

  it('is rejected by add if the source already has two', async () => {
    const { code, store, noted } = await secret(['add', 'github'], aSecretStore(BOTH), { stdin: 'a-third-one,-long' });

    expect({ code, value: store.value }).toEqual({ code: 1, value: BOTH });
    expect(noted[0]).toMatch(/^oncehook: github already has 2 secrets\. Remove the previous one/);
    expect(noted[0]).toContain('a new API version must keep this source');
  });

  it('says where to store a key of the secrets prop', async () => {
    const { code, noted } = await secret(['set', 'app']);

    expect([code, noted]).toEqual([
      1,
      [expect.stringMatching(/app is a key .*\.oncehook\/secrets\.json.*Secrets Manager/)],
    ]);
  });

  it('is rejected for a source that is not declared', async () => {
    const { code, store, noted } = await secret(['set', 'gitlab'], aSecretStore(BOTH), { stdin: GITHUB_NEW });

    expect({ code, value: store.value }).toEqual({ code: 1, value: BOTH });
    expect(noted).toEqual(['oncehook: Unknown source. Available sources: stripe, github, bazaar.']);
  });
});

describe('secret drop', () => {
  it('removes the previous secret, or the one given by --index', async () => {
    const previous = await secret(['drop', 'github'], aSecretStore(BOTH));
    const current = await secret(['drop', 'github', '--index', '1'], aSecretStore(BOTH));

    expect(previous.value).toEqual({ github: [GITHUB_NEW], other: 'odd' });
    expect(current.value).toEqual({ github: [GITHUB_OLD], other: 'odd' });
  });

  it('removes the only secret with --index 1, and warns of the consequence', async () => {
    const store = aSecretStore(JSON.stringify({ github: [GITHUB_OLD], other: 'odd' }));

    const { value, noted } = await secret(['drop', 'github', '--index', '1'], store);

    expect(value).toEqual({ other: 'odd' });
    expect(noted).toEqual(['note: Until you set a secret, every delivery to github gets 503.']);
  });

  it.each([
    ['github', 'every delivery to github gets 503'],
    ['deliver:billing', 'every message for deliver:billing waits'],
    ['reconcile:stripe', 'scheduled reconciliation fails'],
  ])('refuses to remove the only secret of %s without --index, and states the consequence', async (name, harm) => {
    const { noted } = await secret(['drop', name], aSecretStore(JSON.stringify({ [name]: [GITHUB_OLD] })));

    expect(noted).toEqual([
      `oncehook: ${name} has only one secret. Without it, ${harm}. To drop it anyway, add --index 1.`,
    ]);
  });

  it('works for a source that is no longer declared', async () => {
    const { code, value } = await secret(['drop', 'gone', '--index', '1'], aSecretStore('{"gone":["x"]}'));

    expect({ code, value }).toEqual({ code: 0, value: {} });
  });

  it.each([
    ['the only secret without --index', '{"github":["a"]}', [], /has only one secret/],
    ['a source without secrets', '{}', [], /has no secret to drop/],
    ['an index past the end', BOTH, ['--index', '3'], /--index 3 is out of range/],
    ['index 0', BOTH, ['--index', '0'], /--index must be an integer/],
    ['an entry that is not a list', '{"github":"a"}', [], /not a list of strings/],
  ])('fails and changes nothing for %s', async (_what, text, args, message) => {
    const { code, store, noted } = await secret(['drop', 'github', ...args], aSecretStore(text));

    expect({ code, value: store.value, writes: store.writes }).toEqual({ code: 1, value: text, writes: 0 });
    // Options are validated before the store is opened, so the "Using …" line may be missing.
    expect(noted.at(-1) ?? '--index must be an integer').toMatch(message);
  });
});

describe('secret show', () => {
  it('masks secrets but prints a different hash for each', async () => {
    const { printed } = await secret(['show', 'github'], aSecretStore(BOTH));

    expect(printed).toEqual([
      'github: 2 secrets',
      expect.stringMatching(/^1 {2}current {3}33 characters, ends with ough, sha256 [0-9a-f]{8}…$/),
      expect.stringMatching(/^2 {2}previous {2}33 characters, ends with ough, sha256 [0-9a-f]{8}…$/),
    ]);
    expect(printed[1]?.slice(-12)).not.toBe(printed[2]?.slice(-12));
  });

  it('prints the last four characters only for secrets of at least 32 characters', async () => {
    const show = async (text: string) =>
      JSON.parse(
        (await secret(['show', 'github', '--json'], aSecretStore(JSON.stringify({ github: [text] })))).printed[0] ?? '',
      ).secrets[0].endsWith;

    expect(await show(`${'x'.repeat(28)}abcd`)).toBe('abcd');
    expect(await show(`${'x'.repeat(27)}abcd`)).toBeUndefined();
  });

  it('flags a secret that cannot verify any delivery', async () => {
    const { printed } = await secret(['show', 'bazaar'], aSecretStore('{"bazaar":["whsec_???"]}'));

    expect(printed[1]).toMatch(/, is not padded base64 after whsec_$/);
  });

  it('reports that a source has no secret', async () => {
    const { code, printed } = await secret(['show', 'github'], aSecretStore());

    expect({ code, printed }).toEqual({ code: 0, printed: ['github: no secret'] });
  });

  it('rejects a source that is neither stored nor declared', async () => {
    const { code, noted } = await secret(['show', 'gitlab'], aSecretStore(BOTH));

    expect(code).toBe(1);
    expect(noted).toEqual(['oncehook: Unknown source. Available sources: stripe, github, bazaar.']);
  });
});

describe('the stored JSON of all signing secrets', () => {
  it.each(['not json', '[]', 'null', '"text"'])(
    'is left unchanged by every subcommand if it is %s instead of a JSON object',
    async (text) => {
      for (const args of [
        ['set', 'github'],
        ['add', 'github'],
        ['drop', 'github'],
        ['show', 'github'],
      ]) {
        const store = aSecretStore(text);
        const operator = anOperator({
          stdin: GITHUB_NEW,
          readLocalState: () => STATE,
          openDeployment: deploymentWith(store),
        });

        const code = await operator.run('secret', ...args);

        expect({ code, value: store.value, writes: store.writes }).toEqual({ code: 1, value: text, writes: 0 });
        expect(operator.noted.at(-1)).toMatch(/^oncehook: The stored secret is not a JSON object/);
      }
    },
  );

  it('is overwritten with --replace-broken if it is unreadable', async () => {
    const { value } = await secret(['set', 'github', '--replace-broken'], aSecretStore('not json'), {
      stdin: GITHUB_NEW,
    });

    expect(value).toEqual({ github: [GITHUB_NEW] });
  });

  it('keeps its other entries with --replace-broken if it is readable', async () => {
    const { value } = await secret(['set', 'stripe', '--replace-broken'], aSecretStore(BOTH), {
      stdin: 'whsec_0123456789',
    });

    expect(value).toEqual({ ...JSON.parse(BOTH), stripe: ['whsec_0123456789'] });
  });

  it('can have an entry that is not a list replaced by secret set, but not by secret add', async () => {
    const odd = '{"github":"not a list"}';

    const set = await secret(['set', 'github'], aSecretStore(odd), { stdin: GITHUB_NEW });
    const add = await secret(['add', 'github'], aSecretStore(odd), { stdin: GITHUB_NEW });

    expect(set.value).toEqual({ github: [GITHUB_NEW] });
    expect([add.code, add.store.value]).toEqual([1, odd]);
  });

  it('never exceeds the Secrets Manager size limit', async () => {
    const room = MAX_VALUE_BYTES - Buffer.byteLength(JSON.stringify({ other: '', github: [GITHUB_NEW] }));
    const full = aSecretStore(JSON.stringify({ other: 'x'.repeat(room) }));
    const over = aSecretStore(JSON.stringify({ other: 'x'.repeat(room + 1) }));

    const fits = await secret(['set', 'github'], full, { stdin: GITHUB_NEW });
    const refused = await secret(['set', 'github'], over, { stdin: GITHUB_NEW });

    expect(Buffer.byteLength(full.value ?? '')).toBe(MAX_VALUE_BYTES);
    expect([fits.code, refused.code, over.writes]).toEqual([0, 1, 0]);
  });
});

describe('the check for concurrent secret changes', () => {
  it('fails the command and says that the lost change can be to another source', async () => {
    const store = aSecretStore(JSON.stringify({ github: [GITHUB_OLD] }));
    store.meanwhile = () => store.overwrite(JSON.stringify({ github: [GITHUB_OLD], stripe: ['whsec_theirs_1234'] }));

    const { code, noted } = await secret(['add', 'github'], store, { stdin: GITHUB_NEW });

    expect(code).toBe(1);
    expect(noted).toEqual([expect.stringMatching(/^oncehook: The secrets were changed concurrently/)]);
    expect(store.value).not.toContain('whsec_theirs_1234');
    expect(noted[0]).toMatch(/another source may be lost.*Repeat every.*one at a time/);
  });

  it('only prints a note if the check itself fails', async () => {
    const store = aSecretStore();
    store.result = { kind: 'unchecked', reason: 'access denied' };

    const { code, noted } = await secret(['set', 'github'], store, { stdin: GITHUB_NEW });

    expect(code).toBe(0);
    expect(noted).toEqual(['note: Stored, but the check for concurrent changes failed: access denied']);
  });
});

describe('choosing the secret store', () => {
  it('uses the stack given by --stack, even if the emulator is running', async () => {
    const store = aSecretStore(BOTH);
    const opened: unknown[] = [];
    const operator = anOperator({
      readLocalState: () => STATE,
      openDeployment: (place) => {
        opened.push(place);
        return deploymentWith(store)();
      },
    });

    const code = await operator.run('secret', 'show', 'github', '--stack', 'Oncehook-prod', '--region', 'eu-west-1');

    expect([code, operator.printed[0]]).toEqual([0, 'github: 2 secrets']);
    expect(opened).toEqual([{ kind: 'stack', stack: 'Oncehook-prod', region: 'eu-west-1' }]);
  });

  it('fails without --stack if the emulator is not running', async () => {
    const operator = anOperator();

    const code = await operator.run('secret', 'show', 'github');

    expect(code).toBe(1);
    expect(operator.noted).toEqual([
      'oncehook: The local emulator is not running. Run npx oncehook start, or pass --stack NAME.',
    ]);
  });
});

it.each([
  ['a comment', 'abcdefgh12345678 # live'],
  ['JSON', '{"github":"abcdefgh12345678"}'],
  ['an assignment', 'hook=abcdefgh12345678'],
  ["a vault's error", 'No value found at secret/data/github'],
])('secret set keeps the good secret instead of %s, unless --verbatim is given', async (_what, stdin) => {
  const refused = await secret(['set', 'github'], aSecretStore(BOTH), { stdin });
  const accepted = await secret(['set', 'github', '--verbatim'], aSecretStore(BOTH), { stdin });

  expect([refused.code, refused.value, refused.noted.at(-1)]).toEqual([
    1,
    JSON.parse(BOTH),
    expect.stringContaining('--verbatim'),
  ]);
  expect(accepted.value).toMatchObject({ github: [stdin] });
});
