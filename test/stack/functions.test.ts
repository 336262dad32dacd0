import { describe, expect, it } from 'vitest';
import { readKnown } from '../../lambda/environment.ts';
import { FUNCTIONS } from '../../lib/bundling/functions.ts';
import { aStack, DELIVERING, RECONCILING, type StackOptions } from '../support/stack/a-stack.ts';
import { resourcesOfType } from '../support/stack/template.ts';

const functionsOf = (options: StackOptions) =>
  Object.values(resourcesOfType(aStack(options).template, 'AWS::Lambda::Function'));

/** A stack cannot have both a consumer and `deliverTo`, because they would compete for the outbox queue's messages. */
const consuming = functionsOf({});
const delivering = functionsOf(DELIVERING);
const reconciling = functionsOf(RECONCILING);
const functions = [...consuming, ...delivering, ...reconciling];

describe('the functions', () => {
  it('include consume, deliver and reconcile only when they are needed', () => {
    const most = FUNCTIONS.length - 1;

    expect([consuming, delivering, reconciling].map(({ length }) => length)).toEqual([most - 1, most - 1, most]);
  });

  it('run Node 26 on arm64 and log JSON', () => {
    for (const { Properties } of functions) {
      expect(Properties).toMatchObject({
        Runtime: 'nodejs26.x',
        Architectures: ['arm64'],
        Handler: 'index.handler',
        LoggingConfig: { LogFormat: 'JSON' },
      });
    }
  });

  it('all receive the same value for each setting', () => {
    const context = { dedupWindowDays: 20, maxAttempts: '7', joinMs: 0, outboxFifo: 'true', sweepAfterSeconds: 5 };
    const told = functionsOf({ context }).map(({ Properties }) => readKnown(Properties.Environment.Variables));

    for (const [name, value] of Object.entries({ ...context, maxAttempts: 7, outboxFifo: true })) {
      const values = told.map((each) => Reflect.get(each, name)).filter((each) => each !== undefined);
      expect([name, new Set(values)]).toEqual([name, new Set([value])]);
    }
  });

  it.each([
    ['ONCEHOOK_INBOX_TABLE', /^StorageInbox/],
    ['ONCEHOOK_OUTBOX_TABLE', /^StorageOutbox/],
    ['ONCEHOOK_SEQUENCES_TABLE', /^StorageSequences/],
    ['ONCEHOOK_TABLE_accounts', /^Accounts/],
    ['ONCEHOOK_EVENTS_QUEUE_URL', /^RetriesQueuesQueue/],
    ['ONCEHOOK_EVENTS_DLQ_URL', /^RetriesQueuesDeadLetters/],
    ['ONCEHOOK_BODIES_BUCKET', /^RetriesQueuesBodiesBucket/],
    ['ONCEHOOK_OUTBOX_QUEUE_URL', /^OutboxQueuesQueue/],
    ['ONCEHOOK_OUTBOX_DLQ_URL', /^OutboxQueuesDeadLetters/],
    ['ONCEHOOK_DELIVERIES_QUEUE_URL', /^DeliveriesQueuesQueue/],
    ['ONCEHOOK_SIGNING_SECRET_ID', /^SigningSecret/],
    ['ONCEHOOK_API_KEYS_ID', /^ReconciliationApiKeys/],
  ])('all refer to the same resource in %s', (variable, resource) => {
    const told = functions.flatMap(({ Properties }) => Properties.Environment.Variables[variable] ?? []);

    expect(told.length).toBeGreaterThan(0);
    for (const value of told) expect(value).toEqual({ Ref: expect.stringMatching(resource) });
  });

  it("have no reserved concurrency by default, because a new account's quota does not allow it", () => {
    for (const { Properties } of functions) expect(Properties.ReservedConcurrentExecutions).toBeUndefined();
  });

  it('reserve concurrency only for receive when receiveReservedConcurrency is set', () => {
    const { template } = aStack({ context: { receiveReservedConcurrency: '20' } });
    const reserved = Object.entries(resourcesOfType(template, 'AWS::Lambda::Function')).flatMap(
      ([id, { Properties }]) =>
        Properties.ReservedConcurrentExecutions === undefined ? [] : [[id, Properties.ReservedConcurrentExecutions]],
    );

    expect(reserved).toEqual([[expect.stringMatching(/^ReceiveFunction/), 20]]);
  });

  it('have active tracing only when tracing is set', () => {
    for (const { Properties } of functions) expect(Properties.TracingConfig).toBeUndefined();
    for (const { Properties } of functionsOf({ context: { tracing: true } })) {
      expect(Properties.TracingConfig).toEqual({ Mode: 'Active' });
    }
  });
});

describe.each(['dev', 'prod'])('every log group of %s', (stage) => {
  const { template } = aStack({ context: { stage, logRetentionDays: 7 } });
  const groups = resourcesOfType(template, 'AWS::Logs::LogGroup');

  it("has the configured retention and the stage's removal policy", () => {
    // One log group per function, plus the access log.
    expect(Object.values(groups)).toHaveLength(consuming.length + 1);
    for (const { Properties, DeletionPolicy } of Object.values(groups)) {
      expect(Properties.RetentionInDays).toBe(7);
      expect(DeletionPolicy).toBe(stage === 'prod' ? 'RetainExceptOnCreate' : 'Delete');
    }
  });

  it("omits Lambda's system log lines for successful invocations", () => {
    for (const { Properties } of Object.values(resourcesOfType(template, 'AWS::Lambda::Function'))) {
      expect(Properties.LoggingConfig).toMatchObject({ LogFormat: 'JSON', SystemLogLevel: 'WARN' });
    }
  });

  it('is declared in the stack and named by its function, without a custom resource', () => {
    for (const { Properties } of Object.values(resourcesOfType(template, 'AWS::Lambda::Function'))) {
      expect(Object.keys(groups)).toContain(Properties.LoggingConfig.LogGroup.Ref);
    }
    template.resourceCountIs('Custom::LogRetention', 0);
  });
});
