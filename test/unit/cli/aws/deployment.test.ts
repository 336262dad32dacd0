import { describe, expect, it } from 'vitest';
import { explainError } from '../../../../cli/aws/explain-error.ts';
import { createInspection } from '../../../../cli/aws/inspection.ts';
import { createCloudWatchMetrics } from '../../../../cli/aws/metrics.ts';
import { choosePlace, clientConfig, describePlace } from '../../../../cli/aws/place.ts';
import { PARTS, resourcesOfLocal, resourcesOfStack } from '../../../../cli/aws/resources.ts';
import { describeScan } from '../../../../cli/aws/scan-cost.ts';
import { createStoredBodies } from '../../../../cli/aws/stored-bodies.ts';
import { decodeLocalState } from '../../../../cli/local-state.ts';
import { METRICS } from '../../../../lambda/contract.ts';
import { epochMs } from '../../../../lambda/core/time.ts';
import { sdkError } from '../../../support/protocol.ts';

const LOCAL = {
  apiUrl: 'http://127.0.0.1:3000',
  webhooksUrl: 'http://127.0.0.1:3000/hooks',
  region: 'us-east-1',
  credentials: { accessKeyId: 'LOCAL1', secretAccessKey: 'local' },
  endpoints: { secretsmanager: 'http://127.0.0.1:3001', dynamodb: 'http://127.0.0.1:3002' },
  secrets: {},
  signingSecretId: 'signing',
  metricNamespace: 'Oncehook/Shop',
  tables: { inbox: 'i', outbox: 'o', sequences: 's' },
  queues: { events: 'q/e', eventsDlq: 'q/ed', outbox: 'q/o', outboxDlq: 'q/od' },
};
const state = (changes: object = {}) => decodeLocalState(JSON.stringify({ ...LOCAL, ...changes }));
const outputsOf = (receiver: string) => ({
  ...Object.fromEntries(Object.values(PARTS).map(([id]) => [`${receiver}${id}`, `${receiver}${id}`])),
  [`${receiver}${PARTS.webhooksUrl[0]}`]: `https://api.test/hooks/${receiver}/stripe`,
});
const stackOutputs = () => outputsOf('');

describe('the place', () => {
  it('is the stack that is named, else the local AWS that runs', () => {
    expect(choosePlace('Oncehook-prod', 'eu-west-1', state())).toEqual({
      kind: 'stack',
      stack: 'Oncehook-prod',
      region: 'eu-west-1',
    });
    expect(choosePlace(undefined, undefined, state()).kind).toBe('local');
  });

  it.each([
    ['nothing runs and none is named', undefined, undefined, /npx oncehook start/],
    ['a Region has no stack', 'eu-west-1', state(), /--stack NAME/],
  ])('is refused when %s', (_what, region, local, message) => {
    expect(() => choosePlace(undefined, region, local)).toThrow(message);
  });

  it.each([
    ['Orders/Bank', { stack: 'Orders', receiver: 'Bank' }],
    [
      'arn:aws:cloudformation:us-east-1:1:stack/Orders/id',
      { stack: 'arn:aws:cloudformation:us-east-1:1:stack/Orders/id' },
    ],
  ])('may be one receiver of a stack: %s', (stack, place) => {
    expect(choosePlace(stack, undefined, undefined)).toEqual({ kind: 'stack', ...place });
  });

  it('is said in a line', () => {
    expect(describePlace({ kind: 'stack', stack: 'Orders', receiver: 'Bank', region: undefined })).toBe(
      'Using stack Orders/Bank',
    );
    expect(describePlace({ kind: 'stack', stack: 'Oncehook-prod', region: 'eu-west-1' })).toBe(
      'Using stack Oncehook-prod (eu-west-1)',
    );
    expect(describePlace({ kind: 'local', state: state() })).toBe('Using the local emulator (http://127.0.0.1:3000)');
  });
});

describe('the parts of a deployment', () => {
  it('are named by the outputs of its stack', () => {
    expect(resourcesOfStack('Oncehook-prod', stackOutputs())).toMatchObject({
      inboxTable: 'InboxTableName',
      eventsDlqUrl: 'EventsDlqUrl',
    });
  });

  it('are named by the state file of local AWS', () => {
    expect(resourcesOfLocal(state())).toMatchObject({
      webhooksUrl: 'http://127.0.0.1:3000/hooks',
      inboxTable: 'i',
      eventsDlqUrl: 'q/ed',
      signingSecretId: 'signing',
    });
  });

  it('have a deliveries queue only where messages are posted to targets', () => {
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

  it('are found in a stack that has more than a receiver, with the path of its webhooks', () => {
    const outputs = { ...outputsOf('Shop'), TopicArn: 'theirs' };

    expect(resourcesOfStack('Orders', outputs)).toMatchObject({
      webhooksUrl: 'https://api.test/hooks/Shop',
      inboxTable: 'ShopInboxTableName',
    });
  });

  it('are those of the receiver that is named, where a stack has several', () => {
    const outputs = { ...outputsOf('Shop'), ...outputsOf('Bank') };

    expect(resourcesOfStack('Orders', outputs, 'Bank')).toMatchObject({ inboxTable: 'BankInboxTableName' });
    expect(() => resourcesOfStack('Orders', outputs)).toThrow(
      'Stack "Orders" has 2 receivers. Use --stack Orders/Shop or --stack Orders/Bank',
    );
    expect(() => resourcesOfStack('Orders', outputs, 'Pub')).toThrow(
      'Stack "Orders" has no receiver "Pub". Use --stack Orders/Shop or --stack Orders/Bank',
    );
  });

  it('are refused when one is not named', () => {
    const { EventsDlqUrl: _, ...outputs } = stackOutputs();

    expect(() => resourcesOfStack('Other', outputs)).toThrow('Stack "Other" has no output "EventsDlqUrl"');
    expect(() => resourcesOfLocal(state({ queues: {} }))).toThrow(/is incomplete/);
  });
});

describe('a client', () => {
  it('of local AWS goes to its endpoint with its credentials', () => {
    expect(clientConfig({ kind: 'local', state: state() }, 'dynamodb')).toMatchObject({
      endpoint: 'http://127.0.0.1:3002',
      region: 'us-east-1',
      credentials: LOCAL.credentials,
    });
  });

  it('of a service that local AWS does not have is refused', () => {
    expect(() => clientConfig({ kind: 'local', state: state() }, 'cloudwatch')).toThrow('has no CloudWatch endpoint');
  });

  it('of a stack leaves endpoint and credentials to the environment', () => {
    const config = clientConfig({ kind: 'stack', stack: 'x', region: undefined }, 'sqs');

    expect(Object.keys(config).sort()).toEqual(['maxAttempts', 'requestHandler']);
  });
});

describe("AWS's errors", () => {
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
  ])('become one line: %s', (error, line) => {
    expect(said(error)).toBe(line);
  });

  it('of a local AWS that is gone say what to do', () => {
    expect(said(sdkError('Error', { code: 'ECONNREFUSED' }), true)).toMatch(/Restart it: npx oncehook start/);
  });

  it('repeat nothing that was sent', () => {
    expect(said(Object.assign(new Error('body: a private body'), { name: 'InvalidMessageContents' }))).not.toMatch(
      /private/,
    );
  });
});

describe('the metrics of CloudWatch', () => {
  const period = { from: epochMs(0), to: epochMs(3_600_000), stepSeconds: 60 };
  const WISHES = [
    { name: METRICS.duplicates, statistic: 'Sum' },
    { name: METRICS.outboxLagMs, statistic: 'Maximum' },
  ] as const;

  it('are read page by page, in the order they were asked for', async () => {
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
      WISHES,
      'stripe',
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

  it('of all sources are those without a dimension', async () => {
    let dimensions: unknown;
    const client = {
      async send({ input }: { readonly input: { readonly MetricDataQueries: { MetricStat: { Metric: object } }[] } }) {
        dimensions = input.MetricDataQueries[0]?.MetricStat.Metric;
        return {};
      },
    };

    await createCloudWatchMetrics(client as never, 'Oncehook/Shop/Webhooks', false).read(WISHES, undefined, period);

    expect(dimensions).toMatchObject({ Dimensions: [] });
  });
});

describe('what AWS says of the parts', () => {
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

  it('has the mappings of its queues and of its stream, from all pages, and no others', async () => {
    const mapping = (EventSourceArn: string, n: number) => ({ EventSourceArn, State: 'Enabled', FunctionArn: `f${n}` });
    const inspection = inspectionOver(
      () => ({}),
      (_name, input) =>
        'Marker' in input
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
    ]);
  });

  it('has the environment of the function that works on events', async () => {
    const inspection = inspectionOver(
      () => ({}),
      (name) =>
        name === 'ListEventSourceMappingsCommand'
          ? { EventSourceMappings: [{ EventSourceArn: 'arn:aws:sqs:us-east-1:1:app-events-1', FunctionArn: 'work' }] }
          : { Environment: { Variables: { A: 'b' } } },
    );

    expect(await inspection.workEnvironment()).toEqual({ A: 'b' });
  });

  it("has the replicas of a table, and not the table's own Region", async () => {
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

  it('has TTL and backups off where AWS says nothing', async () => {
    const inspection = inspectionOver(
      () => ({}),
      () => ({}),
    );

    expect(await inspection.timeToLive()).toEqual({ status: 'DISABLED', attribute: undefined });
    expect(await inspection.hasPointInTimeRecovery('inbox')).toBe(false);
  });
});

describe('a stored body', () => {
  it('that is gone is told apart from one that may not be read', async () => {
    const failing = (name: string) =>
      createStoredBodies({ send: async () => Promise.reject(sdkError(name)) } as never, false);

    expect(await failing('NoSuchKey').get({ bucket: 'b', key: 'k' })).toBeUndefined();
    await expect(failing('AccessDenied').get({ bucket: 'b', key: 'k' })).rejects.toThrow(
      'Access denied: s3:GetObject on bucket b',
    );
  });
});

describe('the cost of a scan', () => {
  it.each([
    [{ items: 0, bytes: 0 }, 'about 0 rows, 0 read units, under $0.01'],
    [{ items: 1, bytes: 8192 }, 'about 1 row, 1 read unit, under $0.01'],
    [{ items: 1, bytes: 8193 }, 'about 1 row, 2 read units, under $0.01'],
    [{ items: 100_000_000, bytes: 80_000_000_000 }, 'about 100000000 rows, 9765625 read units, about $1.22'],
  ])('of %j is said', (size, text) => {
    expect(describeScan('inbox', size)).toContain(text);
  });
});
