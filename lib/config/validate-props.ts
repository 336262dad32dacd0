import { RemovalPolicy, Stack, Token, TokenComparison } from 'aws-cdk-lib';
import type { ITable } from 'aws-cdk-lib/aws-dynamodb';
import type { Construct } from 'constructs';
import type { ReceiverProps } from '../receiver.ts';
import { settingRegionsOf } from './domain-settings.ts';
import { cdkProblems, cdkVersion } from './oldest-cdk.ts';
import { type CheckedSettings, readSettings, type SettingsProps } from './settings.ts';

/** The names of props that are of no use with an API of the user's, which has its own. */
const OF_OUR_API = [
  'domainName',
  'domainCertificateArn',
  'keepDefaultEndpoint',
  'throttleRatePerSecond',
  'throttleBurst',
] as const;

/** The props that are no settings. */
const OTHERS: ReadonlySet<string> = new Set([
  'allowPublicSubnet',
  'api',
  'bundles',
  'declarations',
  'entry',
  'environment',
  'inputs',
  'ipv6AllowedForDualStack',
  'layers',
  'path',
  'removalPolicy',
  'secrets',
  'securityGroups',
  'tables',
  'vpc',
  'vpcSubnets',
] satisfies Exclude<keyof ReceiverProps, keyof SettingsProps>[]);

/**
 * Looks at all props at once.
 *
 * @param receiver or what it will be in.
 * @param found what is known to be wrong already.
 * @returns the settings among them.
 * @throws UserError with a line for each problem.
 */
export const checkProps = (
  receiver: Construct,
  props: Omit<ReceiverProps, 'bundles'>,
  found: readonly string[] = [],
): CheckedSettings =>
  readSettings(
    Object.fromEntries(Object.entries(props).filter(([name]) => !OTHERS.has(name))),
    props.declarations.sources,
    [...cdkProblems(cdkVersion()), ...found, ...propProblems(receiver, props)],
  );

function propProblems(receiver: Construct, props: Omit<ReceiverProps, 'bundles'>): readonly string[] {
  const { tables = {}, secrets = {}, environment = {}, path, api, removalPolicy, deliverTo, declarations } = props;
  return [
    // The CDK's table asks for it.
    ...(props.customerKeyArn !== undefined && Token.isUnresolved(Stack.of(receiver).region)
      ? ['customerKeyArn needs a stack that says its Region: env: { region: … }']
      : []),
    ...(deliverTo !== undefined && declarations.consumer ? [TWO_CONSUMERS] : []),
    ...badKeys('tables', tables),
    ...badKeys('secrets', secrets),
    ...Object.entries(tables).flatMap(([key, table]) => elsewhere(receiver, `tables.${key}`, table)),
    ...Object.entries(secrets).flatMap(([key, { secretArn }]) =>
      checkRegion(receiver, `secrets.${key}`, regionIn(secretArn)),
    ),
    ...settingRegionsOf(props).flatMap(({ name, region }) => checkRegion(receiver, name, region)),
    ...Object.keys(environment)
      .filter((name) => name.startsWith('ONCEHOOK_') || !/^[A-Za-z][A-Za-z0-9_]+$/.test(name))
      .map((name) =>
        name.startsWith('ONCEHOOK_')
          ? `environment.${name}: names with ONCEHOOK_ are the receiver's own`
          : `environment.${name}: a name is a letter and then letters, digits and _`,
      ),
    ...(path === undefined || /^(\/[A-Za-z0-9._~-]+)+$/.test(path)
      ? []
      : [`path must begin with a slash and end without one, such as /webhooks; it is ${JSON.stringify(path)}`]),
    ...(api === undefined
      ? []
      : OF_OUR_API.filter((name) => props[name] !== undefined).map(
          (name) => `${name} is for an API that the receiver makes; set it on your own, or leave \`api\` out`,
        )),
    ...(removalPolicy === RemovalPolicy.SNAPSHOT
      ? ['removalPolicy must be RETAIN or DESTROY: queues have no snapshots']
      : []),
  ];
}

const TWO_CONSUMERS =
  'deliverTo and `consumer` both want the messages of the outbox queue, and each message goes to one of them: export no ' +
  '`consumer`, or leave deliverTo out';

const badKeys = (prop: string, values: object): readonly string[] =>
  Object.keys(values)
    .filter((key) => !/^[A-Za-z][A-Za-z0-9]{0,39}$/.test(key))
    .map((key) => `${prop}: the key ${JSON.stringify(key)} must be a letter and then up to 39 letters or digits`);

/** The functions ask the services of their own Region. */
function checkRegion(receiver: Construct, name: string, region: string | undefined): readonly string[] {
  const { region: here } = Stack.of(receiver);
  return region !== undefined && Token.compareStrings(region, here) === TokenComparison.DIFFERENT
    ? [`${name} is in ${region} and the receiver in ${here}`]
    : [];
}

const regionIn = (arn: string): string | undefined => /^arn:[^:]+:[^:]+:([^:]+):/.exec(arn)?.[1];

/** One transaction writes to the tables of one account and Region. */
function elsewhere(receiver: Construct, name: string, { tableArn, env }: ITable): readonly string[] {
  // An imported table is nowhere but in its ARN; the ARN of one that is made in the app is not known yet.
  const [, region = env.region, account = env.account] = /^arn:[^:]+:dynamodb:([^:]+):([^:]+):/.exec(tableArn) ?? [];
  const here = Stack.of(receiver);
  return [
    { what: 'Region', ours: here.region, its: region },
    { what: 'account', ours: here.account, its: account },
  ]
    .filter(({ ours, its }) => Token.compareStrings(ours, its) === TokenComparison.DIFFERENT)
    .map(
      ({ what, ours, its }) =>
        `${name} is in the ${what} ${its} and the receiver in ${ours}: a commit writes to the tables of one ${what} alone`,
    );
}
