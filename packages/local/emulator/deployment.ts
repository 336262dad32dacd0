import type { DynamoDBClient } from '@aws-sdk/client-dynamodb';
import { startWith } from '../base/start-with.ts';
import type { FunctionFleet } from '../functions/function-fleet.ts';
import { withInspector } from '../functions/inspect.ts';
import type { Authorizer } from '../gateway/iam/iam.ts';
import type { EventSources } from '../mappings/event-sources.ts';
import { createTables, tableExists } from '../services/dynamodb/create-tables.ts';
import { withoutUnknownIndexes } from '../services/dynamodb/without-unknown-indexes.ts';
import type { HttpFront } from '../services/http-api/http-front.ts';
import type { ObjectStore } from '../services/s3/object-store.ts';
import { DEFAULT_SECRETS_FILE } from '../services/secrets/read-secret-values.ts';
import type { SecretStore } from '../services/secrets/secret-store.ts';
import { readSigningSecrets, type SigningSecrets, seedSigningSecrets } from '../services/secrets/signing-secrets.ts';
import { seedUserSecrets, type UserSecrets } from '../services/secrets/user-secrets.ts';
import type { SecretValues } from '../services/secrets/watch-secret-values.ts';
import type { SqsServer } from '../services/sqs/sqs-server.ts';
import { type DeployedStack, readDeployedStack } from '../stack/deployed-stack.ts';
import { readStackNames, type StackNames } from '../stack/stack-names.ts';
import type { BuiltStack } from '../stack/synth/stack-source.ts';
import type { StackLocation } from '../stack/template/physical-names.ts';
import type { Receiver, SourceDescription } from '../stack/template/receiver.ts';
import { createResolver, placeholderValue } from '../stack/template/resolver.ts';
import { readStackSpec } from '../stack/template/stack-spec.ts';
import { importedTable, type TableKeys, type TableSpec } from '../stack/template/table-specs.ts';

export interface DeploymentDeps {
  /** The account, region and URLs that the functions use. */
  readonly location: StackLocation;
  /** The account, region and URLs that users and their tools use. */
  readonly operatorLocation: StackLocation;
  readonly dynamodb: DynamoDBClient;
  /** Whether `dynamodb` points at the embedded DynamoDB. */
  readonly isEmbedded: boolean;
  readonly secrets: SecretStore;
  readonly sqs: Pick<SqsServer, 'createQueues' | 'urlOf'>;
  readonly s3: Pick<ObjectStore, 'createBuckets'>;
  readonly iam: Pick<Authorizer, 'replace'>;
  readonly fleet: FunctionFleet;
  readonly front: HttpFront;
  readonly eventSources: Pick<EventSources, 'replace'>;
  /** The key schemas of imported tables, by their keys in the receiver. */
  readonly importedTables: Readonly<Record<string, TableKeys>>;
  /** The values of imported secrets, by their keys in the receiver. */
  readonly secretValues: SecretValues;
  /** The first debugger port, with `--inspect`. */
  readonly inspectPort: number | undefined;
  readonly onWarning: (text: string) => void;
}

/** The currently deployed stack. */
export interface Deployment {
  /**
   * Updates the emulator to match the template. Tables, queues, buckets and secrets are never deleted, as if their
   * removal policy were `RETAIN`.
   *
   * @throws UserError if the template uses an unsupported feature. The previous deployment keeps running.
   */
  deploy(stack: BuiltStack): Promise<void>;
  /** Stores new values for the secrets that handlers use. The next invocation of each function reads them. */
  setSecretValues(values: SecretValues): void;
  /** Returns the stack with user-facing URLs. @throws Error before the first deploy. */
  stack(): DeployedStack;
  sources(): readonly SourceDescription[];
  /** Returns the part of a webhook's path that precedes `/<source name>`. */
  webhooksPath(): string;
  /** Returns the path of the user's entry module, if the app declares one. */
  entry(): string | undefined;
  loadWith(): unknown;
  tables(): Readonly<Record<string, string>>;
  /** Returns queue URLs for users and tests. These URLs bypass the gateway. */
  queues(): Readonly<Record<string, string>>;
  buckets(): Readonly<Record<string, string>>;
  signingSecrets(): SigningSecrets;
  signingSecretId(): string;
  apiKeysId(): string | undefined;
  metricNamespace(): string;
  /** Whether one of the emulated functions reads the outbox queue. */
  isOutboxRead(): boolean;
}

export function createDeployment({
  location,
  operatorLocation,
  dynamodb,
  isEmbedded,
  secrets,
  sqs,
  s3,
  iam,
  fleet,
  front,
  eventSources,
  importedTables,
  secretValues,
  inspectPort,
  onWarning,
}: DeploymentDeps): Deployment {
  let deployed: DeployedStack | undefined;
  let isOutboxRead = false;
  let userSecrets: UserSecrets = { made: [], asked: {}, roles: [], values: secretValues };
  let described: Pick<Receiver, 'sources' | 'path' | 'entry' | 'loadWith'> = {
    sources: [],
    path: '',
    entry: undefined,
  };
  let names: StackNames = {
    tables: {},
    queues: {},
    buckets: {},
    secrets: {},
    signingSecretId: '',
    apiKeysId: undefined,
    metricNamespace: '',
  };

  /** Creates the stack's own tables, and any imported table whose key schema is known. */
  async function makeTables(made: readonly TableSpec[]): Promise<void> {
    const imported = Object.entries(names.tables).filter(([, name]) => !made.some((table) => table.name === name));
    const known = imported.flatMap(([key, name]) => {
      const keys = importedTables[key];
      return keys === undefined ? [] : [importedTable(name, keys)];
    });
    await createTables(dynamodb, [...made, ...known]);
    for (const [key, name] of imported) {
      if (await tableExists(dynamodb, name)) continue;
      onWarning(
        `table ${key} is imported, so its key schema is unknown. To create it, replace PARTITION,SORT with the names of its one or two keys, and run: ${startWith('--table', `${key}=PARTITION,SORT`)}`,
      );
    }
  }

  return {
    async deploy({ template, receiver }) {
      const declared = readStackSpec(template, location);
      const spec = inspectPort === undefined ? declared : withInspector(declared, inspectPort);
      names = readStackNames(receiver, createResolver(template, location, placeholderValue));
      for (const warning of [...spec.warnings, ...(receiver.warnings ?? [])]) onWarning(warning);
      await makeTables(isEmbedded ? spec.tables.map((table) => withoutUnknownIndexes(table, onWarning)) : spec.tables);
      await sqs.createQueues(spec.queues);
      await s3.createBuckets(spec.buckets);
      userSecrets = { ...userSecrets, made: spec.secrets, asked: names.secrets, roles: spec.roles };
      for (const key of seedUserSecrets(secrets, userSecrets)) {
        onWarning(
          `secret ${key} has no local value. If your code needs it, put {"${key}": "…"} in ${DEFAULT_SECRETS_FILE}, or the file of --secrets.`,
        );
      }
      seedSigningSecrets(secrets, names.signingSecretId, receiver.sources);
      await iam.replace(spec.roles);
      await fleet.deploy(spec.functions);
      front.replace(spec.httpApi);
      isOutboxRead = spec.mappings.some((each) => each.from === 'queue' && each.queueName === names.queues['outbox']);
      await eventSources.replace(spec.mappings, spec.schedules);
      deployed = readDeployedStack(template, operatorLocation, Date.now(), deployed);
      described = receiver;
    },
    setSecretValues(values) {
      userSecrets = { ...userSecrets, values };
      seedUserSecrets(secrets, userSecrets);
      fleet.replaceInstances();
    },
    stack() {
      if (deployed === undefined) throw new Error('no stack is deployed yet');
      return deployed;
    },
    sources: () => described.sources,
    webhooksPath: () => described.path,
    entry: () => described.entry,
    loadWith: () => described.loadWith,
    tables: () => names.tables,
    queues: () => Object.fromEntries(Object.entries(names.queues).map(([key, name]) => [key, sqs.urlOf(name)])),
    buckets: () => names.buckets,
    signingSecretId: () => names.signingSecretId,
    apiKeysId: () => names.apiKeysId,
    metricNamespace: () => names.metricNamespace,
    isOutboxRead: () => isOutboxRead,
    signingSecrets: () => readSigningSecrets(secrets, names.signingSecretId),
  };
}
