import type { DynamoDBClient } from '@aws-sdk/client-dynamodb';
import { type DeployedStack, readDeployedStack } from './deployed-stack.ts';
import { createTables, tableExists } from './dynamodb/create-tables.ts';
import { withoutUnknownIndexes } from './dynamodb/without-unknown-indexes.ts';
import type { FunctionFleet } from './functions/function-fleet.ts';
import { withInspector } from './functions/inspect.ts';
import type { HttpFront } from './http/http-front.ts';
import type { Authorizer } from './iam/iam.ts';
import type { EventSources } from './mappings/event-sources.ts';
import type { ObjectStore } from './s3/object-store.ts';
import { DEFAULT_SECRETS_FILE } from './secrets/read-secret-values.ts';
import type { SecretStore } from './secrets/secret-store.ts';
import { readSigningSecrets, type SigningSecrets, seedSigningSecrets } from './secrets/signing-secrets.ts';
import { seedUserSecrets } from './secrets/user-secrets.ts';
import type { SqsServer } from './sqs/sqs-server.ts';
import { readStackNames, type StackNames } from './stack-names.ts';
import type { BuiltStack } from './synth/stack-source.ts';
import type { Place } from './template/physical-names.ts';
import type { Receiver, SourceDescription } from './template/receiver.ts';
import { createResolver, placeholderValue } from './template/resolver.ts';
import { readStackSpec } from './template/stack-spec.ts';
import { importedTable, type TableKeys, type TableSpec } from './template/table-specs.ts';

export interface DeploymentDeps {
  /** As the functions see it. */
  readonly place: Place;
  /** As people see it. */
  readonly peoplesPlace: Place;
  readonly dynamodb: DynamoDBClient;
  /** Whether that is the one of the local emulator. */
  readonly isEmbedded: boolean;
  readonly secrets: SecretStore;
  readonly sqs: Pick<SqsServer, 'createQueues' | 'urlOf'>;
  readonly s3: Pick<ObjectStore, 'createBuckets'>;
  readonly iam: Pick<Authorizer, 'replace'>;
  readonly fleet: FunctionFleet;
  readonly front: HttpFront;
  readonly eventSources: Pick<EventSources, 'replace'>;
  /** Tables that are made elsewhere, by their keys in the receiver. */
  readonly importedTables: Readonly<Record<string, TableKeys>>;
  /** Values of secrets that are made elsewhere, by their keys in the receiver. */
  readonly secretValues: Readonly<Record<string, string>>;
  /** The first debugger port, with `--inspect`. */
  readonly inspectPort: number | undefined;
  readonly onWarning: (text: string) => void;
}

/** The stack as it stands here now. */
export interface Deployment {
  /**
   * Brings what runs here to what the template says. Tables, queues, buckets and secrets are only ever added,
   * as a deploy of a stack that retains them does.
   *
   * @throws UserError when the template asks for what cannot run here; what runs stays.
   */
  deploy(stack: BuiltStack): Promise<void>;
  /** As people see it. @throws Error before the first deploy. */
  stack(): DeployedStack;
  sources(): readonly SourceDescription[];
  /** What comes before a source's name in the path of its webhook, and the slash between them. */
  webhooksPath(): string;
  /** The user's module, where the app says it. */
  entry(): string | undefined;
  loadWith(): unknown;
  tables(): Readonly<Record<string, string>>;
  /** URLs for people and tests, past the gateway. */
  queues(): Readonly<Record<string, string>>;
  buckets(): Readonly<Record<string, string>>;
  signingSecrets(): SigningSecrets;
  signingSecretId(): string;
  apiKeysId(): string | undefined;
  metricNamespace(): string;
}

export function createDeployment({
  place,
  peoplesPlace,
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

  /** Makes the tables of the stack, and of those that it only imports the ones whose keys are known. */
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
        `table ${key} is imported, so its key schema is unknown. Pass --table ${key}=PARTITION,SORT to create it.`,
      );
    }
  }

  return {
    async deploy({ template, receiver }) {
      const declared = readStackSpec(template, place);
      const spec = inspectPort === undefined ? declared : withInspector(declared, inspectPort);
      names = readStackNames(receiver, createResolver(template, place, placeholderValue));
      for (const warning of [...spec.warnings, ...(receiver.warnings ?? [])]) onWarning(warning);
      await makeTables(isEmbedded ? spec.tables.map((table) => withoutUnknownIndexes(table, onWarning)) : spec.tables);
      await sqs.createQueues(spec.queues);
      await s3.createBuckets(spec.buckets);
      const made = spec.secrets;
      const missing = seedUserSecrets(secrets, { made, asked: names.secrets, roles: spec.roles, values: secretValues });
      for (const key of missing) {
        onWarning(
          `secret ${key} has no local value. If your code needs it, put {"${key}": "…"} in ${DEFAULT_SECRETS_FILE}, or the file of --secrets, and restart.`,
        );
      }
      seedSigningSecrets(secrets, names.signingSecretId, receiver.sources);
      await iam.replace(spec.roles);
      await fleet.deploy(spec.functions);
      front.replace(spec.httpApi);
      await eventSources.replace(spec.mappings, spec.schedules);
      deployed = readDeployedStack(template, peoplesPlace, Date.now(), deployed);
      described = receiver;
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
    signingSecrets: () => readSigningSecrets(secrets, names.signingSecretId),
  };
}
