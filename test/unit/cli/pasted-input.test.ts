import { beforeEach, describe, expect, it } from 'vitest';
import {
  type AnyPreset,
  awsSns,
  defineSources,
  discord,
  paypal,
  plaid,
  postmark,
  sendgrid,
  standardWebhooksV1a,
} from '../../../lambda/oncehook.ts';
import { anOperatorOfADeployment } from '../../support/cli/a-deployment.ts';
import { anEvent } from '../../support/events.ts';
import { credit } from '../../support/protocol.ts';

const SECRET = 'whsec_abcdefghijklmnopqrstuvwxyz012345';

let scene: Awaited<ReturnType<typeof anOperatorOfADeployment>>;
beforeEach(async () => {
  scene = await anOperatorOfADeployment();
});

async function run(args: readonly string[], stdin = '') {
  const operator = scene.operate({ stdin });
  const code = await operator.run(...args);
  return { code, output: [...operator.printed, ...operator.noted].join('\n') };
}

const stored = (source: string): unknown => JSON.parse(scene.secrets.value ?? '')[source][0];

describe.each(['set', 'add'])('secret %s', (verb) => {
  it.each([
    `\uFEFF${SECRET}\r\n`,
    `${SECRET} `,
    `"${SECRET}"`,
    `\t'${SECRET}' \n\n`,
    `“${SECRET}”\u00A0`,
    `\u200B${SECRET}`,
  ])('removes the pasted quotes and whitespace from %j', async (stdin) => {
    const { code } = await run(['secret', verb, 'stripe'], stdin);

    expect([code, stored('stripe')]).toEqual([0, SECRET]);
  });

  it.each([
    ['stripe', 'sk_test_abcdefghijklmnopqrstuvwxyz', 'whsec_'],
    ['stripe', `STRIPE_WEBHOOK_SECRET=${SECRET}`, 'variable assignment'],
    ['stripe', 'whsec_abcdefgh••••••••••••', 'masked'],
    ['github', `SECRET=${SECRET}`, 'variable assignment'],
    ['github', `webhook_secret=${SECRET}`, 'variable assignment'],
    ['github', `export secret = "${SECRET}"`, 'variable assignment'],
    ['github', `export  SECRET=${SECRET}`, 'variable assignment'],
    ['github', `# SECRET=${SECRET}`, 'variable assignment'],
    ['github', `"secret": "${SECRET}",`, 'variable assignment'],
    ['github', `WEBHOOK_SECRET: ${SECRET}`, 'variable assignment'],
    ['github', 'GITHUB_WEBHOOK_SECRET=', 'variable assignment'],
    ['stripe', `${SECRET} # prod`, 'wrong format'],
    ['github', 'abcdefgh1234', '--verbatim'],
    ['github', `${SECRET} `, 'whitespace'],
    ['github', `"${SECRET}"`, 'quotes'],
    ['github', 'abcdefgh\u200Bijklmnopqrstuvwxyz', 'invisible'],
    ['github', 'a\0b\0c\0', 'UTF-16'],
    ['reconcile:stripe', SECRET, 'API key'],
  ])('leaves the stored secret of %s unchanged when given the invalid input %j', async (source, stdin, cause) => {
    const { code, output } = await run(['secret', verb, source], stdin);

    expect([code, scene.secrets.writes, scene.apiKeys.writes]).toEqual([1, 0, 0]);
    expect(output).toContain(cause);
    expect(output).not.toContain('abcdefgh');
  });

  describe('for a preset whose secret is not a signing secret', () => {
    const PAYPAL_EVENT_ID = 'WH-1AB23456CD789012E-3FG45678HJ901234K';
    function deploy(provider: AnyPreset): void {
      const sources = defineSources({ github: { provider, on: { '*': async () => {} } } });
      Object.assign(scene.deployment, { sources: async () => sources });
    }

    it.each([
      ["PayPal's event ID", paypal(), PAYPAL_EVENT_ID, "webhook's ID"],
      ["PayPal's client secret", paypal(), 'Eabcdefg'.repeat(10), "webhook's ID"],
      ["PayPal's key for reconcile", paypal(), `${'Aabcdefg'.repeat(10)}:${'Eabc-ef_'.repeat(10)}`, "webhook's ID"],
      ["an SNS topic's name", awsSns(), 'order-events-of-the-production-shop', 'ARN of the topic'],
      ["Plaid's secret without its client ID", plaid(), 'abcdef'.repeat(5), 'CLIENT_ID:SECRET'],
      ["Discord's client secret", discord(), 'abcdefgh'.repeat(4), 'public key'],
      ["SendGrid's API key", sendgrid(), `SG.${'a'.repeat(22)}.${'b'.repeat(43)}`, 'public key'],
      ['a symmetric secret for v1a', standardWebhooksV1a(), SECRET, 'public key'],
    ])('refuses %s, and names the value that it needs', async (_mistake, provider, secret, needed) => {
      deploy(provider);

      const { code, output } = await run(['secret', verb, 'github'], secret);

      expect([code, scene.secrets.writes]).toEqual([1, 0]);
      expect(output).toContain(needed);
      expect(output).not.toContain(secret);
    });

    it.each([
      ['1AB23456CD789012E', []],
      [PAYPAL_EVENT_ID, ['--verbatim']],
    ])('stores %s for PayPal with the flags %j', async (secret, flags) => {
      deploy(paypal());

      const { code, output } = await run(['secret', verb, 'github', ...flags], secret);

      expect([code, stored('github')]).toEqual([0, secret]);
      expect(output).not.toMatch(/^warning:/m);
    });

    it.each(['test-webhook-id-123456', 'WEBHOOK_ID', 'WH-TEST-123456'])(
      'stores the placeholder %s for PayPal only with --verbatim',
      async (secret) => {
        deploy(paypal());

        const { code, output } = await run(['secret', verb, 'github'], secret);
        await run(['secret', verb, 'github', '--verbatim'], secret);

        expect([code, stored('github')]).toEqual([1, secret]);
        expect(output).toMatch(/webhook's ID.*--verbatim/);
        expect(output).not.toContain(secret);
      },
    );

    it("removes the pasted quotes from PayPal's webhook ID", async () => {
      deploy(paypal());

      await run(['secret', verb, 'github'], '"1AB23456CD789012E" ');

      expect(stored('github')).toBe('1AB23456CD789012E');
    });
  });

  describe('for Postmark', () => {
    const sources = defineSources({ github: { provider: postmark(), on: { Bounce: async () => {} } } });
    beforeEach(() => void Object.assign(scene.deployment, { sources: async () => sources }));

    it.each(['https', 'http'])('refuses the whole %s URL of the webhook', async (protocol) => {
      const url = `${protocol}://hooks:a-long-password@example.test/webhooks/postmark`;

      const { code, output } = await run(['secret', verb, 'github'], url);

      expect([code, scene.secrets.writes]).toEqual([1, 0]);
      expect(output).toContain('USER:PASSWORD');
      expect(output).not.toContain('a-long-password');
    });

    it.each(['hooks:a-long-password', 'https:p@ss/w%rd://long'])('stores %s', async (secret) => {
      const { code } = await run(['secret', verb, 'github'], secret);

      expect([code, stored('github')]).toEqual([0, secret]);
    });
  });

  it.each([
    ['github', 'abcdefgh1234'],
    ['bazaar', `whsec_${'abcd'.repeat(6)}`],
  ])('stores a short secret of %s with --verbatim and a warning', async (source, secret) => {
    const { output } = await run(['secret', verb, source, '--verbatim'], secret);

    expect(stored(source)).toBe(secret);
    expect(output).toMatch(/warning: .*shorter than/);
    expect((await run(['doctor', '--no-probes'])).output).toContain(`warn  secret of ${source}`);
  });

  it.each([
    ['tR4k=9vLm2QzX8pWc1NsY7', 'variable assignment'],
    ['9vLm2QzX8p #Wc1NsY7tR4k', 'comment'],
    ['["9vLm2QzX8pWc1NsY7tR4k"]', 'JSON'],
  ])('stores the generated secret %j only with --verbatim', async (secret, doubt) => {
    const { code, output } = await run(['secret', verb, 'github'], secret);
    await run(['secret', verb, 'github', '--verbatim'], secret);

    expect([code, stored('github')]).toEqual([1, secret]);
    expect(output).toMatch(new RegExp(`${doubt}.*--verbatim`));
  });

  it('removes the "v1," prefix that Supabase shows before its secrets', async () => {
    const { output } = await run(['secret', verb, 'bazaar'], `"v1,${SECRET}"`);

    expect(stored('bazaar')).toBe(SECRET);
    expect(output).toContain('"v1,"');
  });

  it.each([`${SECRET}abc=`, `${SECRET}ab==`, 'abcdefgh#ijklmnop'])(
    'does not mistake %s for a .env line',
    async (secret) => {
      await run(['secret', verb, 'github'], secret);

      expect(stored('github')).toBe(secret);
    },
  );

  it('stores an unusual secret unchanged with --verbatim', async () => {
    await run(['secret', verb, 'github', '--verbatim'], `"${SECRET}" \n`);

    expect(stored('github')).toBe(`"${SECRET}" `);
  });
});

it.each([`"${SECRET}"`, 'sk_test_abcdefghijklmnopqrstuvwxyz'])(
  'doctor warns about the stored secret %s',
  async (secret) => {
    scene.secrets.overwrite(JSON.stringify({ stripe: [secret] }));

    expect((await run(['doctor', '--no-probes'])).output).toMatch(/^warn {2}secret of stripe/m);
  },
);

it.each([
  [['inbox', 'show', 'bazaar', 'evt_1 '], 'whitespace'],
  [['inbox', 'clear', 'bazaar', '"evt_1"', '--reason', 'test'], 'quotes'],
  [['outbox', 'redrive', '--id', ' bazaar#evt_1#1'], 'whitespace'],
  [['inbox', 'list', '--source', 'Bazaar'], 'Available sources'],
  [['secret', 'drop', 'strpe'], 'Available sources'],
  [['secret', 'show', 'stripe', '--stak', 'x'], "unknown option '--stak'"],
  [['inbox', 'list', '--region', 'eu west 1'], '--region'],
  [['inbox', 'list', '--stack', ''], '--stack'],
])('the command %j fails, and names the pasted whitespace or quotes as the cause', async (args, cause) => {
  await scene.protocol.process(anEvent({ eventId: 'evt_1' }), credit());

  expect(await run(args)).toEqual({ code: 1, output: expect.stringContaining(cause) });
});

it('inbox list accepts --max and --state as aliases, and rejects a misspelt --state value', async () => {
  for (const eventId of ['evt_1', 'evt_2']) await scene.protocol.process(anEvent({ eventId }), credit());
  const list = (...flags: readonly string[]) => run(['inbox', 'list', '--all', '--yes', ...flags]);

  expect((await list('--max', '1')).output).toMatch(/^1 event$/m);
  expect((await list('--state', 'parked')).output).not.toContain('evt_');
  expect((await list('--state', 'prked')).code).toBe(1);
});
