import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type RequestListener, type Server } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { type AddressInfo, connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { text } from 'node:stream/consumers';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { openDeployment } from '../../../../cli/aws/deployment.ts';
import { PARTS } from '../../../../cli/aws/resources.ts';
import { openSession } from '../../../../cli/aws/session.ts';
import { anOperator } from '../../../support/cli/an-operator.ts';
import { selfSigned } from '../../../support/self-signed.ts';

const keys = (id: string): string => `aws_access_key_id=${id}\naws_secret_access_key=test`;
const CONFIG = `[default]\nregion=eu-central-1\n${keys('DEFAULT')}
[profile keys]\nregion=eu-west-1\n${keys('KEYS')}
[profile bare]\n${keys('BARE')}
[profile empty]\nregion=eu-west-1
[profile mfa]\nrole_arn=arn:aws:iam::111122223333:role/ops\nsource_profile=keys\nmfa_serial=device-7`;
const ENV_KEYS = { AWS_ACCESS_KEY_ID: 'ENV', AWS_SECRET_ACCESS_KEY: 'test' };

const OUTPUTS = [...Object.values(PARTS).map(([id]) => [id, 'a/stripe']), ['FunctionNames', 'work=Work']].map(
  ([id, value]) => `<member><OutputKey>${id}</OutputKey><OutputValue>${value}</OutputValue></member>`,
);
const RESULTS: Readonly<Record<string, string>> = {
  DescribeStacks: `<Stacks><member><StackId>arn:aws:cloudformation:r:111122223333:stack/Shop/1</StackId><Outputs>${OUTPUTS.join('')}</Outputs></member></Stacks>`,
  AssumeRole: '<Credentials><AccessKeyId>ROLE</AccessKeyId><SecretAccessKey>test</SecretAccessKey></Credentials>',
};

let home: string;
/** The access key, Region and any MFA code of each request. */
let requests: string[];

const mockAws: RequestListener = async (request, response) => {
  const form = new URLSearchParams(await text(request));
  const [, key, region] = /Credential=(\w+)\/\d+\/([\w-]+)/.exec(request.headers.authorization ?? '') ?? [];
  requests.push([key, region, ...form.getAll('TokenCode')].join(' '));
  const action = form.get('Action');
  response.setHeader('connection', 'close');
  response.end(
    action === null
      ? '{}'
      : `<${action}Response><${action}Result>${RESULTS[action]}</${action}Result></${action}Response>`,
  );
};

async function listen(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

function setEnv(variables: Readonly<Record<string, string>>): void {
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
}

beforeEach(async () => {
  requests = [];
  home = mkdtempSync(join(tmpdir(), 'oncehook-session-'));
  mkdirSync(join(home, '.aws'));
  writeFileSync(join(home, '.aws/config'), CONFIG);
  for (const name of Object.keys(process.env)) {
    if (/^(AWS|AMAZON|CDK)_|proxy$|CA_BUNDLE/i.test(name)) vi.stubEnv(name, undefined);
  }
  const port = await listen(createServer(mockAws));
  setEnv({ HOME: home, AWS_EC2_METADATA_DISABLED: 'true', AWS_ENDPOINT_URL: `http://127.0.0.1:${port}` });
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(home, { recursive: true });
});

async function run(flags = '', input: { typed?: string } = {}, command = 'outbox pending --stack Shop') {
  const operator: ReturnType<typeof anOperator> = anOperator({
    ...input,
    openDeployment,
    openSession: (options) => openSession(options, { project: home, home, terminal: operator.context.terminal }),
  });
  const code = await operator.run(...`${command} ${flags}`.trim().split(' '));
  return { code, notes: operator.noted.join('\n'), asked: operator.asked, signed: [...new Set(requests)] };
}

describe('the AWS profile and Region', () => {
  it.each([
    ['', {}, 'DEFAULT eu-central-1'],
    ['', ENV_KEYS, 'ENV eu-central-1'],
    ['--profile keys', ENV_KEYS, 'KEYS eu-west-1'],
    ['--profile keys', { AWS_PROFILE: 'bare', AWS_DEFAULT_REGION: 'us-west-2' }, 'KEYS us-west-2'],
    ['--region us-east-2', { AWS_DEFAULT_REGION: 'us-west-2' }, 'DEFAULT us-east-2'],
    ['', { AWS_PROFILE: 'bare' }, 'BARE eu-central-1'],
    ['', { AWS_PROFILE: 'bare', AWS_DEFAULT_REGION: 'us-west-2' }, 'BARE us-west-2'],
    ['', { AWS_DEFAULT_PROFILE: 'keys', AWS_REGION: 'us-west-2', ...ENV_KEYS }, 'ENV us-west-2'],
    ['', { AWS_PROFILE: 'keys', AWS_DEFAULT_REGION: 'us-west-2' }, 'KEYS us-west-2'],
    ['', { AWS_PROFILE: 'keys', ...ENV_KEYS }, 'ENV eu-west-1'],
    ['', { CDK_PROFILE: 'bare', ...ENV_KEYS }, 'BARE eu-central-1'],
    ['', { CDK_PROFILE: 'keys', AWS_PROFILE: 'bare' }, 'KEYS eu-west-1'],
    ['', { AWS_DEFAULT_PROFILE: 'keys' }, 'KEYS eu-west-1'],
    ['', { CDK_REGION: 'us-east-2', AWS_REGION: 'us-west-2' }, 'DEFAULT us-east-2'],
  ])('are the ones that the CDK would choose for the flags "%s" and the environment %j', async (flags, env, signed) => {
    setEnv(env);
    expect(await run(flags)).toMatchObject({
      code: 0,
      signed: [signed],
      notes: expect.not.stringContaining('warning'),
    });
  });

  it.each(['cdk.json', '.cdk.json'])('are read from %s, and printed with the account ID', async (file) => {
    writeFileSync(join(home, file), '{"profile":"keys"}');
    expect((await run()).notes).toContain('Using stack Shop (account 111122223333, eu-west-1, profile keys)');
  });

  it.each([
    ['--profile kyes', {}, 'AWS profile "kyes" was not found'],
    ['', { AWS_PROFILE: 'kyes' }, 'AWS profile "kyes" was not found'],
    ['', { AWS_PROFILE: 'kyes', AWS_REGION: 'us-west-2' }, 'AWS profile "kyes" was not found'],
    ['', { CDK_PROFILE: 'kyes' }, 'AWS profile "kyes" was not found'],
    ['--profile empty', ENV_KEYS, 'credentials are missing'],
    ['--profile mfa', {}, 'needs an MFA code'],
    ['--proxy nonsense', {}, 'http:// or https://'],
  ])('cause an error before any request for the flags "%s" and the environment %j', async (flags, env, message) => {
    setEnv(env);
    expect(await run(flags)).toMatchObject({ code: 1, signed: [], notes: expect.stringContaining(message) });
  });

  describe.each([
    ['cdk.json', 'a Windows-1252 byte', Buffer.from('{"profile":"keys","context":{"team":"Café"}}', 'latin1')],
    ['.cdk.json', 'a stray comma', '{"profile":"keys",}'],
  ])('when %s has %s', (file, _fault, content) => {
    beforeEach(() => writeFileSync(join(home, file), content));

    it.each(['', '--profile keys', '--region us-east-2'])('are not guessed for the flags "%s"', async (flags) => {
      expect(await run(flags)).toMatchObject({
        code: 1,
        signed: [],
        notes: expect.stringMatching(/--profile and --region\. Cannot read .*cdk\.json/),
      });
    });

    it.each([
      ['--profile bare --region us-east-2', {}],
      ['', { CDK_PROFILE: 'bare', CDK_REGION: 'us-east-2' }],
    ])('are taken from the flags "%s" and the environment %j, with a warning', async (flags, env) => {
      setEnv(env);
      expect(await run(flags)).toMatchObject({
        code: 0,
        signed: ['BARE us-east-2'],
        notes: expect.stringContaining('warning: Cannot read'),
      });
    });
  });

  it('are rejected for the emulator', async () => {
    expect((await run('--profile keys', {}, 'stats')).notes).toContain('--profile requires --stack');
  });
});

it.each([
  ['--profile mfa', {}],
  ['', { AWS_PROFILE: 'mfa' }],
])('prompts once for an MFA code, which all SDK clients share (flags: "%s", environment: %j)', async (flags, env) => {
  setEnv(env);
  expect(await run(flags, { typed: '123456' })).toMatchObject({
    code: 0,
    asked: ['MFA code for device-7: '],
    signed: ['KEYS eu-central-1 123456', 'ROLE eu-central-1'],
  });
});

describe('a proxy', async () => {
  const { certificate: cert, privateKey } = await selfSigned(
    'localhost',
    new Date(0),
    new Date(Date.now() + 86_400_000),
    ['127.0.0.1'],
  );

  it.each([
    ['HTTPS_PROXY', '', true],
    ['all_proxy', 'example.test', true],
    ['CDK_PROXY', '*', true],
    ['npm_config_https_proxy', '', true],
    ['HTTPS_PROXY', 'example.test, 127.0.0.1', false],
    ['HTTPS_PROXY', 'example.test 127.0.0.1', false],
    ['HTTP_PROXY', '', false],
  ])(
    'that is set in %s, with NO_PROXY="%s", carries all requests (including STS) or none (proxy used: %s)',
    async (variable, noProxy, isUsed) => {
      const port = await listen(
        createTlsServer({ cert, key: privateKey.export({ type: 'pkcs8', format: 'pem' }) }, mockAws),
      );
      let tunnels = 0;
      const proxy = createServer().on('connect', (_request, socket) => {
        tunnels += 1;
        socket.write('HTTP/1.1 200 OK\r\n\r\n');
        pipeline(socket, connect(port, '127.0.0.1'), socket, () => {});
      });
      writeFileSync(join(home, 'ca.pem'), cert);
      setEnv({
        AWS_ENDPOINT_URL: `https://127.0.0.1:${port}`,
        AWS_CA_BUNDLE: join(home, 'ca.pem'),
        NO_PROXY: noProxy,
        [variable]: `http://127.0.0.1:${await listen(proxy)}`,
      });

      expect(await run('--profile mfa', { typed: '123456' })).toMatchObject({ code: 0 });
      expect(tunnels).toBe(isUsed ? requests.length : 0);
    },
  );

  it.each([
    ['a Latin-1 comment', Buffer.from(`# Société\n${cert}`, 'latin1')],
    ['the encoding UTF-16', Buffer.from(`\ufeff${cert}`, 'utf16le')],
  ])('is trusted through a CA bundle that has %s', async (_title, bundle) => {
    const key = privateKey.export({ type: 'pkcs8', format: 'pem' });
    const port = await listen(createTlsServer({ cert, key }, mockAws));
    writeFileSync(join(home, 'ca.pem'), bundle);
    setEnv({ AWS_ENDPOINT_URL: `https://127.0.0.1:${port}`, AWS_CA_BUNDLE: join(home, 'ca.pem') });

    expect(await run()).toMatchObject({ code: 0, signed: ['DEFAULT eu-central-1'] });
  });

  it('with an https:// URL is trusted through the CA bundle', async () => {
    const tls = { cert, key: privateKey.export({ type: 'pkcs8', format: 'pem' }) };
    const port = await listen(createTlsServer(tls, mockAws));
    const proxy = createTlsServer(tls).on('connect', (_request, socket) => {
      socket.write('HTTP/1.1 200 OK\r\n\r\n');
      pipeline(socket, connect(port, '127.0.0.1'), socket, () => {});
    });
    writeFileSync(join(home, 'ca.pem'), cert);
    setEnv({ AWS_ENDPOINT_URL: `https://127.0.0.1:${port}`, AWS_CA_BUNDLE: join(home, 'ca.pem') });

    expect(await run(`--proxy https://127.0.0.1:${await listen(proxy)}`)).toMatchObject({ code: 0 });
  });

  it.each([
    [407, /\noncehook: The proxy needs a valid user name and password \(407\)\..*$/],
    [403, /\noncehook: The proxy refused the connection to CloudFormation \(403\)\..*$/],
  ])('that answers %d is named in one line, without its password', async (status, line) => {
    const proxy = createServer().on('connect', (_request, socket) => socket.end(`HTTP/1.1 ${status} No\r\n\r\n`));
    const port = await listen(proxy);
    setEnv({ AWS_ENDPOINT_URL: `https://127.0.0.1:${port}`, HTTPS_PROXY: `http://ann:hunter2@127.0.0.1:${port}` });

    const { code, notes } = await run();

    expect([code, notes]).toEqual([1, expect.stringMatching(line)]);
    expect(notes).not.toContain('hunter2');
  });

  it('whose password has a % is refused in one line, whose advice sends that password', async () => {
    const sent: unknown[] = [];
    const proxy = createServer((request, response) => {
      sent.push(request.headers['proxy-authorization']);
      mockAws(request, response);
    });
    const port = await listen(proxy);

    const refused = await run(`--proxy http://ann:50%off@127.0.0.1:${port}`);
    const corrected = await run(`--proxy http://ann:50%25off@127.0.0.1:${port}`);

    expect(refused).toMatchObject({ code: 1, notes: expect.stringMatching(/^(?!.*off)oncehook: .*proxy.*%25.*$/) });
    expect([corrected.code, sent[0]]).toEqual([0, `Basic ${btoa('ann:50%off')}`]);
  });

  it('carries plain HTTP requests', async () => {
    const onRequest = vi.fn(mockAws);

    expect(await run(`--proxy http://127.0.0.1:${await listen(createServer(onRequest))}`)).toMatchObject({ code: 0 });
    expect(onRequest).toHaveBeenCalledTimes(requests.length);
  });
});
