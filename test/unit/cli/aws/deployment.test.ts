import { describe, expect, it } from 'vitest';
import { chooseDeploymentTarget, clientConfig, describeTarget } from '../../../../cli/aws/deployment-target.ts';
import { discover } from '../../../../cli/aws/discover.ts';
import { explainError } from '../../../../cli/aws/explain-error.ts';
import { createInspection } from '../../../../cli/aws/inspection.ts';
import { createCloudWatchMetrics } from '../../../../cli/aws/metrics.ts';
import { createOperatorObjects } from '../../../../cli/aws/operator-objects.ts';
import { PARTS, resourcesOfLocal, resourcesOfStack } from '../../../../cli/aws/resources.ts';
import { describeScan } from '../../../../cli/aws/scan-cost.ts';
import { decodeLocalState } from '../../../../cli/base/local-state.ts';
import { encodeSource } from '../../../../lambda/authoring/source-snapshot.ts';
import { METRICS } from '../../../../lambda/contract.ts';
import { withoutTenant } from '../../../../lambda/core/inbox/tenant-keys.ts';
import { epochMs } from '../../../../lambda/core/time.ts';
import { defineSources, stripe } from '../../../../lambda/oncehook.ts';
import { sdkError } from '../../../support/protocol.ts';

const LOCAL = {
  v: 1,
  sourceSnapshots: [],
  apiUrl: 'http://127.0.0.1:3000',
  webhooksUrl: 'http://127.0.0.1:3000/hooks',
  region: 'us-east-1',
  credentials: { accessKeyId: 'LOCAL1', secretAccessKey: 'local' },
  endpoints: { secretsmanager: 'http://127.0.0.1:3001', dynamodb: 'http://127.0.0.1:3002' },
  secrets: {},
  signingSecretId: 'signing',
  metricNamespace: 'Oncehook/Shop',
  buckets: { parked: 'p' },
  tables: { inbox: 'i', outbox: 'o', sequences: 's' },
  queues: { events: 'q/e', eventsDlq: 'q/ed', outbox: 'q/o', outboxDlq: 'q/od' },
};
const state = (changes: object = {}) => decodeLocalState(JSON.stringify({ ...LOCAL, ...changes }));
const outputsOf = (receiver: string) => ({
  ...Object.fromEntries(Object.values(PARTS).map(([id]) => [`${receiver}${id}`, `${receiver}${id}`])),
  [`${receiver}${PARTS.webhooksUrl[0]}`]: `https://api.test/hooks/${receiver}/stripe`,
});
const stackOutputs = () => outputsOf('');

it("lists the emulator's sources in their declared order, whichever secret was set last", async () => {
  const plain = { provider: stripe(), on: { 'invoice.paid': async () => {} } };
  const sources = defineSources({ stripe: plain, shops: { ...plain, findTenant: async () => undefined }, eu: plain });
  const sourceSnapshots = [...sources.values()].map(encodeSource);

  const { sourceNames } = await discover({
    kind: 'local',
    state: state({ sourceSnapshots, secrets: { eu: ['whsec_1'], stripe: ['whsec_2'] } }),
  });

  expect(sourceNames).toEqual(['stripe', 'shops', 'eu']);
});

describe('the deployment that a command targets', () => {
  it('is the stack named by --stack, or else the running emulator', () => {
    expect(chooseDeploymentTarget('Oncehook-prod', 'eu-west-1', state())).toEqual({
      kind: 'stack',
      stack: 'Oncehook-prod',
      region: 'eu-west-1',
    });
    expect(chooseDeploymentTarget(undefined, undefined, state()).kind).toBe('local');
  });

  it.each([
    ['the emulator is not running and no stack is given', undefined, undefined, /npx oncehook start/],
    ['--region is given without --stack', 'eu-west-1', state(), /--stack NAME/],
  ])('cannot be chosen, and the command fails, when %s', (_what, region, local, message) => {
    expect(() => chooseDeploymentTarget(undefined, region, local)).toThrow(message);
  });

  it.each([
    ['Orders/Bank', { stack: 'Orders', receiver: 'Bank' }],
    [
      'arn:aws:cloudformation:us-east-1:1:stack/Orders/id',
      { stack: 'arn:aws:cloudformation:us-east-1:1:stack/Orders/id' },
    ],
    [
      'arn:aws:cloudformation:us-east-1:1:stack/Orders/an-id/Webhooks',
      { stack: 'arn:aws:cloudformation:us-east-1:1:stack/Orders/an-id', receiver: 'Webhooks' },
    ],
  ])('is parsed from --stack %s', (stack, expected) => {
    expect(chooseDeploymentTarget(stack, undefined, undefined)).toEqual({ kind: 'stack', ...expected });
  });

  it('is described in one line, such as "Using stack Orders/Bank"', () => {
    expect(describeTarget({ kind: 'stack', stack: 'Orders', receiver: 'Bank', region: undefined })).toBe(
      'Using stack Orders/Bank',
    );
    expect(describeTarget({ kind: 'stack', stack: 'Oncehook-prod', region: 'eu-west-1' })).toBe(
      'Using stack Oncehook-prod (eu-west-1)',
    );
    expect(describeTarget({ kind: 'local', state: state() })).toBe('Using the local emulator (http://127.0.0.1:3000)');
  });
});

describe('the resources of a deployment', () => {
  it('are read from the stack outputs', () => {
    expect(resourcesOfStack('Oncehook-prod', stackOutputs())).toMatchObject({
      inboxTable: 'InboxTableName',
      eventsDlqUrl: 'EventsDlqUrl',
    });
  });

  it("are read from the emulator's state file", () => {
    expect(resourcesOfLocal(state())).toMatchObject({
      webhooksUrl: 'http://127.0.0.1:3000/hooks',
      inboxTable: 'i',
      eventsDlqUrl: 'q/ed',
      signingSecretId: 'signing',
    });
  });

  it('include a deliveries queue only if the outputs or state file list one', () => {
    const { DeliveriesQueueUrl: _queue, DeliveriesDlqUrl: _dlq, ...outputs } = stackOutputs();
    const queues = { ...LOCAL.queues, deliveries: 'q/d', deliveriesDlq: 'q/dd' };

    expect(resourcesOfStack('Oncehook-prod', stackOutputs())).toMatchObject({
      deliveriesUrl: 'DeliveriesQueueUrl',
      deliveriesDlqUrl: 'DeliveriesDlqUrl',
    });
    expect(resourcesOfStack('Oncehook-prod', outputs)).not.toHaveProperty('deliveriesUrl');
    expect(resourcesOfLocal(state({ queues })).deliveriesDlqUrl).toBe('q/dd');
    expect(resourcesOfLocal(state())).not.toHaveProperty('deliveriesDlqUrl');
  });

  it("are found by the receiver's prefix in a stack with other outputs, including the webhook path", () => {
    const outputs = { ...outputsOf('Shop'), TopicArn: 'theirs' };

    expect(resourcesOfStack('Orders', outputs)).toMatchObject({
      webhooksUrl: 'https://api.test/hooks/Shop',
      inboxTable: 'ShopInboxTableName',
    });
  });

  it('belong to the named receiver in a stack with several, and a missing or unknown name is an error', () => {
    const outputs = { ...outputsOf('Shop'), ...outputsOf('Bank') };

    expect(resourcesOfStack('Orders', outputs, 'Bank')).toMatchObject({ inboxTable: 'BankInboxTableName' });
    expect(() => resourcesOfStack('Orders', outputs)).toThrow(
      'Stack "Orders" has 2 receivers. Use --stack Orders/Shop or --stack Orders/Bank',
    );
    expect(() => resourcesOfStack('Orders', outputs, 'Pub')).toThrow(
      'Stack "Orders" has no receiver "Pub". Use --stack Orders/Shop or --stack Orders/Bank',
    );
  });

  it('cause an error if an output or a state file entry is missing', () => {
    const { EventsDlqUrl: _, ...outputs } = stackOutputs();

    expect(() => resourcesOfStack('Other', outputs)).toThrow('Stack "Other" has no output "EventsDlqUrl"');
    expect(() => resourcesOfLocal(state({ queues: {} }))).toThrow(/is incomplete/);
  });
});

describe('the SDK client configuration', () => {
  it("uses the emulator's endpoint and credentials for the emulator", () => {
    expect(clientConfig({ kind: 'local', state: state() }, 'dynamodb')).toMatchObject({
      endpoint: 'http://127.0.0.1:3002',
      region: 'us-east-1',
      credentials: LOCAL.credentials,
    });
  });

  it('throws for a service that the emulator does not provide', () => {
    expect(() => clientConfig({ kind: 'local', state: state() }, 'cloudwatch')).toThrow('has no CloudWatch endpoint');
  });

  it('leaves the endpoint and credentials to the environment for a stack', () => {
    const config = clientConfig({ kind: 'stack', stack: 'x', region: undefined }, 'sqs');

    expect(Object.keys(config).sort()).toEqual(['maxAttempts', 'requestHandler']);
  });
});

describe('AWS errors', () => {
  const said = (error: Error, isLocal = false) =>
    explainError({ service: 'sqs', action: 'SendMessage', resource: 'queue events', isLocal }, error).message;

  it.each([
    [
      sdkError('AccessDenied'),
      'Access denied: sqs:SendMessage on queue events. Attach the policy in the stack output OperatorPolicyArn.',
    ],
    [
      sdkError('AccessDeniedException'),
      'Access denied: sqs:SendMessage on queue events. Attach the policy in the stack output OperatorPolicyArn.',
    ],
    [
      sdkError('QueueDoesNotExist'),
      'Cannot find queue events in this account and Region. Check --region and AWS_PROFILE.',
    ],
    [
      sdkError('ExpiredTokenException'),
      'AWS credentials are missing, invalid or expired. Sign in again (aws sso login), or set AWS_PROFILE.',
    ],
    [sdkError('TimeoutError'), 'SQS timed out. Check your connection and try again.'],
    [new Error('Region is missing'), 'No AWS Region is configured. Pass --region, or set AWS_REGION.'],
    [sdkError('ServiceUnavailable'), 'SQS SendMessage failed: ServiceUnavailable'],
  ])('are explained in one line: %s', (error, line) => {
    expect(said(error)).toBe(line);
  });

  const deniedSending = (reason: string): string => {
    const message = `User: arn:aws:iam::111122223333:user/ann is not authorized to perform: sqs:SendMessage ${reason}`;
    return said(Object.assign(new Error(message), { name: 'AccessDenied' }));
  };

  it.each([
    ['with an explicit deny in a service control policy', 'a service control policy'],
    ['with an explicit deny in an identity-based policy', 'an identity-based policy'],
    ['with an explicit deny in a permissions boundary: arn:aws:iam::111122223333:policy/B', 'a permissions boundary'],
    ['with an explicit deny', 'a policy'],
    ['because no service control policy allows the sqs:SendMessage action', 'a service control policy'],
    ['because no permissions boundary allows the sqs:SendMessage action', 'a permissions boundary'],
    ['because no session policy allows the sqs:SendMessage action', 'a session policy'],
    ['because no VPC endpoint policy allows the sqs:SendMessage action', 'a VPC endpoint policy'],
  ])('name what blocks a request that is denied %s', (reason, blocker) => {
    expect(deniedSending(reason)).toBe(
      `Access denied: sqs:SendMessage on queue events. It is blocked by ${blocker}. Check --region and --profile, or ask your AWS administrator.`,
    );
  });

  it('suggest the operator policy if no attached policy allows the request', () => {
    expect(deniedSending('because no identity-based policy allows the sqs:SendMessage action')).toContain('Attach');
  });

  it('suggest a restart when the emulator refuses the connection', () => {
    expect(said(sdkError('Error', { code: 'ECONNREFUSED' }), true)).toMatch(
      /npx oncehook start, with the same options as before, such as --data/,
    );
  });

  it("omit the SDK's message, which may quote the request", () => {
    expect(said(Object.assign(new Error('body: a private body'), { name: 'InvalidMessageContents' }))).not.toMatch(
      /private/,
    );
  });
});

describe('CloudWatch metrics', () => {
  const period = { from: epochMs(0), to: epochMs(3_600_000), stepSeconds: 60 };
  const QUERIES = [
    { name: METRICS.duplicates, statistic: 'Sum' },
    { name: METRICS.outboxLagMs, statistic: 'Maximum' },
  ] as const;

  it('are read from every page and returned in query order', async () => {
    const inputs: Record<string, unknown>[] = [];
    const pages = [
      {
        MetricDataResults: [
          { Id: 'm1', Values: [9] },
          { Id: 'm0', Values: [1, 2] },
        ],
        NextToken: 'more',
      },
      { MetricDataResults: [{ Id: 'm0', Values: [3] }] },
    ];
    const client = {
      async send({ input }: { readonly input: Record<string, unknown> }) {
        inputs.push(input);
        return pages[inputs.length - 1];
      },
    };

    const points = await createCloudWatchMetrics(client as never, 'Oncehook/Shop/Webhooks', false).read(
      QUERIES,
      withoutTenant('stripe'),
      period,
    );

    expect(points).toEqual([[1, 2, 3], [9]]);
    expect(inputs.map((input) => input['NextToken'])).toEqual([undefined, 'more']);
    expect(inputs[0]).toMatchObject({
      StartTime: new Date(0),
      EndTime: new Date(3_600_000),
      MetricDataQueries: [
        {
          Id: 'm0',
          MetricStat: {
            Metric: {
              Namespace: 'Oncehook/Shop/Webhooks',
              MetricName: 'Duplicates',
              Dimensions: [{ Name: 'source', Value: 'stripe' }],
            },
            Period: 60,
            Stat: 'Sum',
          },
        },
        { Id: 'm1', MetricStat: { Stat: 'Maximum' } },
      ],
    });
  });

  it('are queried without a dimension for the total of all sources', async () => {
    let dimensions: unknown;
    const client = {
      async send({ input }: { readonly input: { readonly MetricDataQueries: { MetricStat: { Metric: object } }[] } }) {
        dimensions = input.MetricDataQueries[0]?.MetricStat.Metric;
        return {};
      },
    };

    await createCloudWatchMetrics(client as never, 'Oncehook/Shop/Webhooks', false).read(QUERIES, undefined, period);

    expect(dimensions).toMatchObject({ Dimensions: [] });
  });
});

describe('inspecting a deployment', () => {
  const resources = resourcesOfLocal(
    state({
      queues: {
        events: 'https://sqs/1/app-events-1',
        eventsDlq: 'x',
        outbox: 'https://sqs/1/app-outbox-1',
        outboxDlq: 'x',
      },
    }),
  );
  const inspectionOver = (dynamodb: (name: string) => object, lambda: (name: string, input: object) => object) =>
    createInspection({
      dynamodb: { send: async (command: object) => dynamodb(command.constructor.name) } as never,
      lambda: async () =>
        ({
          send: async (command: { readonly input: object }) => lambda(command.constructor.name, command.input),
        }) as never,
      resources,
      isLocal: false,
    });

  it('finds only the event source mappings of its own queues and stream, across all pages', async () => {
    const mapping = (EventSourceArn: string, n: number) => ({ EventSourceArn, State: 'Enabled', FunctionArn: `f${n}` });
    const inspection = inspectionOver(
      () => ({}),
      (_name, input) =>
        Object(input).Marker !== undefined
          ? { EventSourceMappings: [mapping('arn:aws:dynamodb:us-east-1:1:table/o/stream/2026', 2)] }
          : {
              EventSourceMappings: [
                mapping('arn:aws:sqs:us-east-1:1:app-events-1', 1),
                mapping('arn:aws:sqs:us-east-1:1:app-events-11', 3),
                mapping('arn:aws:dynamodb:us-east-1:1:table/other/stream/2026', 4),
              ],
              NextMarker: 'more',
            },
    );

    const mappings = await inspection.mappings();

    expect(Object.values(mappings).map((each) => each.map(({ FunctionArn: arn }) => arn))).toEqual([
      ['f1'],
      ['f2'],
      [],
      [],
      [],
    ]);
  });

  it("returns the worker function's environment variables", async () => {
    const inspection = inspectionOver(
      () => ({}),
      (name) =>
        name === 'ListEventSourceMappingsCommand'
          ? { EventSourceMappings: [{ EventSourceArn: 'arn:aws:sqs:us-east-1:1:app-events-1', FunctionArn: 'work' }] }
          : { Environment: { Variables: { A: 'b' } } },
    );

    expect(await inspection.workEnvironment()).toEqual({ A: 'b' });
  });

  it("lists a table's replica Regions without its own Region", async () => {
    const inspection = inspectionOver(
      () => ({
        Table: {
          TableArn: 'arn:aws:dynamodb:us-east-1:1:table/i',
          Replicas: [{ RegionName: 'us-east-1' }, { RegionName: 'eu-west-1' }],
        },
      }),
      () => ({}),
    );

    expect(await inspection.replicaRegions('inbox')).toEqual(['eu-west-1']);
  });

  it('reports TTL and point-in-time recovery as off when the response omits them', async () => {
    const inspection = inspectionOver(
      () => ({}),
      () => ({}),
    );

    expect(await inspection.timeToLive()).toEqual({ status: 'DISABLED', attribute: undefined });
    expect(await inspection.hasPointInTimeRecovery('inbox')).toBe(false);
  });
});

describe('reading a body from S3', () => {
  it('returns undefined for a missing object, and throws if access is denied', async () => {
    const failing = (name: string) =>
      createOperatorObjects(
        {
          region: 'eu-central-1',
          credentials: { accessKeyId: 'a', secretAccessKey: 'b' },
          requestHandler: { handle: () => Promise.reject(sdkError(name)) } as never,
        },
        '',
        false,
      );

    expect(await failing('NoSuchKey').get({ bucket: 'b', key: 'k' })).toBeUndefined();
    await expect(failing('AccessDenied').get({ bucket: 'b', key: 'k' })).rejects.toThrow(
      'Access denied: s3:GetObject on bucket b',
    );
  });
});

describe('the scan cost estimate', () => {
  it.each([
    [{ items: 0, bytes: 0 }, 'about 0 rows, 0 read units, under $0.01'],
    [{ items: 1, bytes: 8192 }, 'about 1 row, 1 read unit, under $0.01'],
    [{ items: 1, bytes: 8193 }, 'about 1 row, 2 read units, under $0.01'],
    [{ items: 100_000_000, bytes: 80_000_000_000 }, 'about 100000000 rows, 9765625 read units, about $1.22'],
  ])('gives rows, read units and price for a table of %j', (size, text) => {
    expect(describeScan('inbox', size)).toContain(text);
  });
});
