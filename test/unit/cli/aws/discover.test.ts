import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { beforeEach, expect, it, vi } from 'vitest';
import { openDeployment } from '../../../../cli/aws/deployment.ts';
import { PARTS } from '../../../../cli/aws/resources.ts';
import { deployedSources } from '../../../../cli/toolkit/deployed-sources.ts';
import { encodeSource } from '../../../../lambda/authoring/source-snapshot.ts';
import { defineSources, stripe } from '../../../../lambda/oncehook.ts';
import { closeServer, LOOPBACK, listenOnLoopback } from '../../../../packages/local/base/loopback-server.ts';

const CREATED = '2026-03-01T08:00:00Z';

const OUTPUTS = [
  ...Object.values(PARTS).map(([id]) =>
    id === 'WebhookUrl' ? ['WebhookUrlStripeEu', 'https://api.test/webhooks/stripe-eu'] : [id, id],
  ),
  ['FunctionNames', 'receive=Receive,work=Work'],
];

const open = () => openDeployment({ kind: 'stack', stack: 'Oncehook-dev', region: 'us-east-1' });

let stack: { readonly outputs: typeof OUTPUTS; readonly metadata?: object };

beforeEach(async () => {
  stack = { outputs: OUTPUTS };
  const server = createServer(async (request, response) => {
    if (new URLSearchParams(await text(request)).get('Action') === 'DescribeStacks') {
      const outputs = stack.outputs
        .map(([id, value]) => `<member><OutputKey>${id}</OutputKey><OutputValue>${value}</OutputValue></member>`)
        .join('');
      const stacks = `<Stacks><member><CreationTime>${CREATED}</CreationTime><Outputs>${outputs}</Outputs></member></Stacks>`;
      response.end(`<Response><DescribeStacksResult>${stacks}</DescribeStacksResult></Response>`);
    } else if (stack.metadata !== undefined) {
      const metadata = `<Metadata>${JSON.stringify(stack.metadata)}</Metadata>`;
      response.end(`<Response><GetTemplateSummaryResult>${metadata}</GetTemplateSummaryResult></Response>`);
    } else response.writeHead(403).end('<ErrorResponse><Error><Code>AccessDenied</Code></Error></ErrorResponse>');
  });
  vi.stubEnv('AWS_ENDPOINT_URL', `http://${LOOPBACK}:${await listenOnLoopback(server, 0)}`);
  vi.stubEnv('AWS_PROFILE', undefined);
  vi.stubEnv('AWS_ACCESS_KEY_ID', 'TEST');
  vi.stubEnv('AWS_SECRET_ACCESS_KEY', 'test');
  vi.stubEnv('AWS_EC2_METADATA_DISABLED', 'true');
  return () => {
    vi.unstubAllEnvs();
    return closeServer(server);
  };
});

it('refuses a stack from before 0.24.0, and says what to deploy', async () => {
  stack = { outputs: OUTPUTS.filter(([id]) => id !== 'ParkedBucketName') };

  await expect(open()).rejects.toThrow('Stack "Oncehook-dev" is too old for this CLI. Upgrade it to Oncehook 0.24.0');
});

it('opens a stack for an operator who may read only its outputs', async () => {
  const deployment = await open();

  expect(deployment).toMatchObject({
    sourceNames: ['stripe-eu'],
    sourcesWithTenants: [],
    metricNamespace: 'MetricNamespace',
    createdAt: Date.parse(CREATED),
  });
  expect(await deployedSources(deployment)).toBeUndefined();
});

it('reads the sources that have tenants from their own output, and their snapshots', async () => {
  const plain = { provider: stripe(), on: { 'invoice.paid': async () => {} } };
  const sources = defineSources({ 'stripe-eu': plain, shop: { ...plain, findTenant: async () => undefined } });
  stack = {
    outputs: [...OUTPUTS, ['SourcesWithTenants', 'shop']],
    metadata: { OncehookSources: [...sources.values()].map(encodeSource) },
  };

  const deployment = await open();

  expect(deployment.sourcesWithTenants).toEqual(['shop']);
  expect([...((await deployment.sources())?.keys() ?? [])]).toEqual(['stripe-eu', 'shop']);
});

it('readSources sees a deployment that followed the first read', async () => {
  const deploy = (parkBefore: string): void => {
    const sources = defineSources({ shop: { provider: stripe(), on: { '*': async () => {} }, parkBefore } });
    stack = { outputs: OUTPUTS, metadata: { OncehookSources: [...sources.values()].map(encodeSource) } };
  };
  deploy('2099-01-01T00:00:00Z');
  const deployment = await open();
  await deployment.readSources();

  deploy(CREATED);

  expect((await deployment.readSources())?.get('shop')?.parkBefore).toBe(Date.parse(CREATED));
});
