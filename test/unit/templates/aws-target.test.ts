/** The templates' scripts use the AWS SDK's profile and Region, and must not reach another stack than `cdk deploy`. */
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { memberAt } from '../../../lambda/core/unknown-value.ts';
import { copyTemplate } from '../../support/payments/template.ts';

const KEYS = 'aws_access_key_id=test\naws_secret_access_key=test';
const CONFIG = `[default]\nregion=eu-central-1\n${KEYS}\n[profile live]\nregion=eu-west-1\n${KEYS}`;
const ENV_KEYS = { AWS_ACCESS_KEY_ID: 'test', AWS_SECRET_ACCESS_KEY: 'test' };

type Texts = Readonly<Record<string, string>>;

describe.each([
  ['stripe-credits', 'bin/cli/stack.ts', 'readStack'],
  ['stripe-billing', 'bin/stack.ts', 'openStack'],
] as const)('--stack in %s', (template, module, name) => {
  /** Opens a stack that does not exist, and returns the error with the number of requests. */
  async function open(env: Texts, files: Texts): Promise<{ requests: number; message: string }> {
    const project = copyTemplate(template);
    mkdirSync(`${project}/home/.aws`, { recursive: true });
    for (const [file, text] of Object.entries({ 'home/.aws/config': CONFIG, ...files })) {
      writeFileSync(`${project}/${file}`, text);
    }
    let requests = 0;
    await using server = createServer((_request, response) => {
      requests += 1;
      response.writeHead(400, { connection: 'close' }).end();
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void vi.unstubAllEnvs());
    for (const key of Object.keys(process.env)) if (/^(AWS|AMAZON|CDK)_/.test(key)) vi.stubEnv(key, undefined);
    const endpoint = `http://127.0.0.1:${memberAt(server.address(), 'port')}`;
    const isolated = { HOME: `${project}/home`, AWS_EC2_METADATA_DISABLED: 'true', AWS_ENDPOINT_URL: endpoint };
    for (const [key, value] of Object.entries({ ...isolated, ...env })) vi.stubEnv(key, value);

    const message: string = await (await import(`${project}/${module}`))[name]('Shop').catch(String);
    return { requests, message };
  }

  it.each<[Texts, Texts, string]>([
    [{}, { 'cdk.json': '{"profile":"live"}' }, 'Set AWS_PROFILE=live'],
    [{}, { 'home/.cdk.json': '{"profile":"live"}' }, 'Set AWS_PROFILE=live'],
    [{ CDK_PROFILE: 'live', ...ENV_KEYS }, {}, 'Set AWS_PROFILE=live'],
    [{ AWS_DEFAULT_PROFILE: 'live' }, {}, 'Set AWS_PROFILE=live'],
    [{ AWS_PROFILE: 'live', ...ENV_KEYS }, {}, 'Unset one'],
    [{ AWS_DEFAULT_REGION: 'us-west-2' }, {}, 'Set AWS_REGION=us-west-2'],
    [{ AWS_REGION: 'eu-west-1', CDK_REGION: 'us-west-2' }, {}, 'Set AWS_REGION=us-west-2'],
  ])('is refused before any request for the environment %j and the files %j', async (env, files, remedy) => {
    expect(await open(env, files)).toEqual({ requests: 0, message: expect.stringContaining(remedy) });
  });

  it.each<[Texts, Texts]>([
    [{}, { 'cdk.json': '{"app":"node bin/app.ts"}' }],
    [ENV_KEYS, {}],
    [{ AWS_PROFILE: 'live' }, { 'cdk.json': '{"profile":"live"}' }],
    [{ AWS_PROFILE: 'live', AWS_DEFAULT_REGION: 'eu-west-1' }, {}],
  ])('is looked up for the environment %j and the files %j', async (env, files) => {
    expect(await open(env, files)).toMatchObject({ requests: 1 });
  });
});
