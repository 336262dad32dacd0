import { Aws, RemovalPolicy } from 'aws-cdk-lib';
import type { IHttpApi } from 'aws-cdk-lib/aws-apigatewayv2';
import type { Alarm } from 'aws-cdk-lib/aws-cloudwatch';
import type { ITable } from 'aws-cdk-lib/aws-dynamodb';
import { Connections, type IConnectable, SecurityGroup } from 'aws-cdk-lib/aws-ec2';
import type { IGrantable, IPrincipal } from 'aws-cdk-lib/aws-iam';
import type { FunctionOptions } from 'aws-cdk-lib/aws-lambda';
import type { ISecret } from 'aws-cdk-lib/aws-secretsmanager';
import type { IQueue } from 'aws-cdk-lib/aws-sqs';
import { Construct } from 'constructs';
import type { EntryDescription } from '../lambda/authoring/describe-entry.ts';
import { metricNamespace } from '../lambda/contract.ts';
import { warnOfNetwork } from './config/network-warning.ts';
import type { Settings, SettingsProps } from './config/settings.ts';
import { warnOfSources } from './config/source-warnings.ts';
import { checkProps } from './config/validate-props.ts';
import { Ingress } from './ingress/ingress.ts';
import { ReceiveFunction } from './ingress/receive.ts';
import { AlarmTopic } from './monitoring/alarm-topic.ts';
import { Observability } from './monitoring/observability.ts';
import { addMetadata } from './operator/metadata.ts';
import { OperatorPolicy } from './operator/operator-policy.ts';
import { addOutputs } from './operator/outputs.ts';
import { ConsumeFunction } from './outbox/consume.ts';
import { Deliveries } from './outbox/deliveries.ts';
import { Outbox } from './outbox/outbox.ts';
import type { Parts } from './parts.ts';
import { Reconciliation } from './reconcile/reconciliation.ts';
import { acknowledgeWildcard } from './resources/acknowledge.ts';
import { secretGrants } from './resources/grants.ts';
import { IssuedSecret } from './resources/issued-secret.ts';
import { JointPrincipal } from './resources/joint-principal.ts';
import { Storage } from './resources/storage.ts';
import { besideStackName, ownPartOf } from './resources/unique-name.ts';
import { Retries } from './worker/retries.ts';

/** @see https://docs.aws.amazon.com/AmazonCloudWatch/latest/APIReference/API_PutMetricData.html */
const MAX_NAMESPACE = 255;

/** What a receiver may be told. */
export interface ReceiverOptions
  extends SettingsProps,
    Pick<FunctionOptions, 'vpc' | 'vpcSubnets' | 'securityGroups' | 'allowPublicSubnet' | 'ipv6AllowedForDualStack'> {
  /**
   * Tables that your handlers write to, of this account and Region. A handler names one by its key: `tables.orders`. It may
   * write, read and query items; grant more to the construct itself.
   *
   * @default none
   */
  readonly tables?: Readonly<Record<string, ITable>>;
  /**
   * Environment variables for your handlers. They are in the template for everybody to read: a key belongs into `secrets`.
   *
   * @default none
   */
  readonly environment?: Readonly<Record<string, string>>;
  /**
   * Secrets that your handlers read by their keys: `await secret('mail')`.
   *
   * @default none
   */
  readonly secrets?: Readonly<Record<string, ISecret>>;
  /**
   * Layers of the functions that run your code.
   *
   * @default none
   */
  readonly layers?: FunctionOptions['layers'];
  /**
   * An HTTP API of yours that gets a route for each source, in its stage `$default`. Its domain, its throttle and its access
   * log hold for them, its authorizer does not: providers cannot sign in.
   *
   * @default one is made
   */
  readonly api?: IHttpApi;
  /**
   * What comes before a source's name in its URL. Two receivers that share an API need two.
   *
   * @default /webhooks
   */
  readonly path?: string;
  /**
   * What becomes of tables, queues, bucket, secret and logs when the stack is deleted. `RETAIN` also protects the tables
   * from deletion; `DESTROY` leaves nothing, but for a bucket that still has objects.
   *
   * @default RemovalPolicy.RETAIN
   */
  readonly removalPolicy?: RemovalPolicy;
}

/** The functions, ready to be deployed, and what they declare. */
export interface ReceiverProps extends ReceiverOptions {
  readonly declarations: EntryDescription;
  /** The folder that has one folder a function, each with its bundle. */
  readonly bundles: string;
  /** The user's module, for the command line to find. @default not said */
  readonly entry?: string;
  /** Every file that they are made of, for local AWS to follow. @default none */
  readonly inputs?: readonly string[];
}

/**
 * A webhook receiver that applies each event once: composed here, defined in the constructs. It works in any stack, and
 * twice in one. What is granted to it, every function may do that runs your code: `bucket.grantRead(hooks)`.
 */
export class Receiver extends Construct implements IGrantable, IConnectable {
  readonly grantPrincipal: IPrincipal;
  /** The HTTP API with the webhooks: yours, or the one that was made. */
  readonly api: IHttpApi;
  /** Where your handlers' messages arrive, for a consumer of yours. */
  readonly outboxQueue: IQueue;
  readonly alarms: readonly Alarm[];
  readonly #connections: Connections | undefined;

  constructor(scope: Construct, id: string, props: ReceiverProps) {
    super(scope, id);
    const { declarations, entry, inputs = [], tables = {}, api, path = '/webhooks' } = props;
    const settings = this.readProps(props);
    const sources = declarations.sources.map(({ name }) => name);

    const storage = new Storage(this, 'Storage', { settings, tables });
    const secret = new IssuedSecret(this, 'SigningSecret', {
      settings,
      description: 'Oncehook signing secrets by source; written by `oncehook secret`, never by a deploy',
    });
    const retries = new Retries(this, 'Retries', { settings, storage });
    const receive = new ReceiveFunction(this, 'Receive', { settings, storage, queues: retries.queues, secret });
    const outbox = new Outbox(this, 'Outbox', { settings, storage });
    const consume = declarations.consumer
      ? new ConsumeFunction(this, 'Consume', { settings, storage, queues: outbox.queues })
      : undefined;
    const { deliverTo } = settings;
    const deliveries =
      deliverTo === undefined
        ? undefined
        : new Deliveries(this, 'Deliveries', { settings, deliverTo, outbox: outbox.queues, secret });
    const ingress = new Ingress(this, 'Ingress', { settings, sources, receive: receive.lambda, api, path });
    const everyHours = new Map(
      declarations.sources.flatMap(({ name, reconcileEveryHours: hours }) =>
        hours === undefined ? [] : [[name, hours]],
      ),
    );
    const reconciliation =
      everyHours.size === 0
        ? undefined
        : new Reconciliation(this, 'Reconciliation', {
            settings,
            storage,
            queues: retries.queues,
            everyHours,
            webhooksUrl: `${ingress.url}${path}`,
          });
    const alarms =
      settings.alarmEmail === undefined ? undefined : new AlarmTopic(this, 'Alarms', { email: settings.alarmEmail });
    const parts: Parts = {
      settings,
      sources: declarations.sources,
      path,
      storage,
      secret,
      ingress,
      receive,
      retries,
      outbox,
      consume,
      deliveries,
      reconciliation,
      alarmTopic: alarms?.topic,
    };
    const observability = new Observability(this, 'Observability', parts);
    const operator = new OperatorPolicy(this, 'Operator', parts);
    addOutputs(this, { ...parts, dashboardUrl: observability.dashboardUrl, operatorPolicyArn: operator.arn });
    addMetadata(this, { ...parts, entry, inputs });
    warnOfSources(this, declarations.sources, settings.removalPolicy !== RemovalPolicy.DESTROY);
    warnOfNetwork(this, settings.network);
    const { securityGroups } = settings.network;
    if (securityGroups !== undefined) this.#connections = new Connections({ securityGroups });

    this.api = ingress.api;
    this.outboxQueue = outbox.queues.outbox;
    this.alarms = observability.alarms;
    const yours = [receive, retries.work, ...(consume === undefined ? [] : [consume])];
    this.grantPrincipal = new JointPrincipal(yours.map(({ role }) => role));
    for (const { role } of yours) {
      for (const { table } of storage.userTables) {
        acknowledgeWildcard(role, `${table.tableArn}/index/*`, 'Handlers may query every index of this one table.');
      }
    }
    for (const statement of Object.values(props.secrets ?? {}).flatMap(secretGrants)) {
      this.grantPrincipal.addToPrincipalPolicy(statement);
    }
  }

  /** The security groups of the functions: `database.connections.allowDefaultPortFrom(hooks)`. */
  get connections(): Connections {
    if (this.#connections === undefined) throw new Error(`${this.node.path} has no security group without a \`vpc\``);
    return this.#connections;
  }

  private readProps(props: ReceiverProps): Settings {
    const { bundles, environment = {}, secrets = {}, layers = [], removalPolicy = RemovalPolicy.RETAIN } = props;
    const { vpc, vpcSubnets, securityGroups, allowPublicSubnet, ipv6AllowedForDualStack } = props;
    const checked = checkProps(this, props);
    const ownPart = ownPartOf(this);
    return {
      ...checked,
      ownPart,
      metricNamespace: metricNamespace(
        Aws.STACK_NAME,
        besideStackName(this, ownPart, MAX_NAMESPACE - 'Oncehook//'.length),
      ),
      removalPolicy,
      environment,
      secrets: Object.fromEntries(Object.entries(secrets).map(([key, { secretArn }]) => [key, secretArn])),
      layers,
      bundles,
      network:
        vpc === undefined
          ? {}
          : {
              vpc,
              vpcSubnets,
              securityGroups: securityGroups ?? [
                new SecurityGroup(this, 'SecurityGroup', { vpc, description: 'Oncehook: the functions' }),
              ],
              allowPublicSubnet,
              ipv6AllowedForDualStack,
            },
    };
  }
}
