import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { beforeEach, expect, it, vi } from 'vitest';
import { openDeployment } from '../../../../cli/aws/deployment.ts';
import { PARTS } from '../../../../cli/aws/resources.ts';
import { deployedSources } from '../../../../cli/toolkit/deployed-sources.ts';
import { closeServer, LOOPBACK, listenOnLoopback } from '../../../../packages/local/http/loopback-server.ts';

const CREATED = '2026-03-01T08:00:00Z';

/** The first release has no namespace output, and its operator policy allows only DescribeStacks. */
const OUTPUTS = Object.values(PARTS)
  .filter(([id]) => id !== 'MetricNamespace')
  .map(([id]) => (id === 'WebhookUrl' ? ['WebhookUrlStripeEu', 'https://api.test/webhooks/stripe-eu'] : [id, id]))
  .map(([id, value]) => `<member><OutputKey>${id}</OutputKey><OutputValue>${value}</OutputValue></member>`);

const STACKS = `<Stacks><member><CreationTime>${CREATED}</CreationTime><Outputs>${OUTPUTS.join('')}</Outputs></member></Stacks>`;

beforeEach(async () => {
  const server = createServer(async (request, response) => {
    if (new URLSearchParams(await text(request)).get('Action') === 'DescribeStacks') {
      response.end(
        `<DescribeStacksResponse><DescribeStacksResult>${STACKS}</DescribeStacksResult></DescribeStacksResponse>`,
      );
    } else response.writeHead(403).end('<ErrorResponse><Error><Code>AccessDenied</Code></Error></ErrorResponse>');
  });
  vi.stubEnv('AWS_ENDPOINT_URL_CLOUDFORMATION', `http://${LOOPBACK}:${await listenOnLoopback(server, 0)}`);
  vi.stubEnv('AWS_PROFILE', undefined);
  vi.stubEnv('AWS_ACCESS_KEY_ID', 'TEST');
  vi.stubEnv('AWS_SECRET_ACCESS_KEY', 'test');
  vi.stubEnv('AWS_EC2_METADATA_DISABLED', 'true');
  return () => {
    vi.unstubAllEnvs();
    return closeServer(server);
  };
});

it("opens a stack that the first release deployed, using only the stack's outputs", async () => {
  const deployment = await openDeployment({ kind: 'stack', stack: 'Oncehook-dev', region: 'us-east-1' });

  expect(deployment).toMatchObject({
    sourceNames: ['stripe-eu'],
    metricNamespace: 'Oncehook',
    createdAt: Date.parse(CREATED),
  });
  expect(await deployedSources(deployment)).toBeUndefined();
});
