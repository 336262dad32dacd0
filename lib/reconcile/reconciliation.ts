import { Duration } from 'aws-cdk-lib';
import { Rule, RuleTargetInput, Schedule } from 'aws-cdk-lib/aws-events';
import { ServicePrincipal } from 'aws-cdk-lib/aws-iam';
import { Construct } from 'constructs';
import { writeEnvironment } from '../../lambda/environment.ts';
import { FunctionWithRole } from '../resources/function-with-role.ts';
import { reconcileGrants } from '../resources/grants.ts';
import { IssuedSecret } from '../resources/issued-secret.ts';
import type { FunctionProps } from '../resources/part-props.ts';
import type { EventsQueues } from '../worker/events-queues.ts';

/** The longest there is: a provider that asks to wait is waited for. */
const TIMEOUT = Duration.minutes(15);

const MEMORY_MB = 512;

/** A run that finds no concurrency is made up for until the next one can be due. */
const MAX_EVENT_AGE = Duration.hours(1);

export interface ReconciliationProps extends FunctionProps<EventsQueues> {
  /** Hours between two runs, by source. */
  readonly everyHours: ReadonlyMap<string, number>;
  /** What comes before a source's name in its URL, and the slash between them. */
  readonly webhooksUrl: string;
}

/** What asks providers on a schedule what they sent, a rule for each source. */
export class Reconciliation extends Construct {
  readonly apiKeys: IssuedSecret;
  readonly reconcile: FunctionWithRole;

  constructor(scope: Construct, id: string, props: ReconciliationProps) {
    super(scope, id);
    const { settings, storage, queues, webhooksUrl } = props;

    this.apiKeys = new IssuedSecret(this, 'ApiKeys', {
      settings,
      description: 'Oncehook API keys by source; written by `oncehook secret`, never by a deploy',
    });
    this.reconcile = new FunctionWithRole(this, 'Reconcile', {
      settings,
      bundle: 'reconcile',
      description: 'Oncehook: checks provider event lists for missing events',
      timeout: TIMEOUT,
      memoryMb: MEMORY_MB,
      // It names events as the receiver does, which may be by a function of the user's.
      runsHandlers: true,
      environment: writeEnvironment('reconcile', {
        ...settings,
        ...storage.environment,
        ...queues.environment,
        webhooksUrl,
        apiKeysId: this.apiKeys.arn,
      }),
      grants: reconcileGrants(storage, this.apiKeys, queues),
    });

    // A run that failed is not repeated: the next one looks at the same events.
    const { lambda } = this.reconcile;
    lambda.configureAsyncInvoke({ retryAttempts: 0, maxEventAge: MAX_EVENT_AGE });
    for (const [source, hours] of props.everyHours) {
      const target = {
        arn: lambda.functionArn,
        input: RuleTargetInput.fromText(source),
        retryPolicy: { maximumEventAgeInSeconds: MAX_EVENT_AGE.toSeconds() },
      };
      const rule = new Rule(this, `Every-${source}`, {
        description: `Oncehook: reconciles ${source}`,
        schedule: Schedule.rate(Duration.hours(hours)),
        targets: [{ bind: () => target }],
      });
      lambda.addPermission(`Every-${source}`, {
        principal: new ServicePrincipal('events.amazonaws.com'),
        sourceArn: rule.ruleArn,
      });
    }
  }
}
