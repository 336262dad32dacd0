/** Runs `oncehook package` on apps that are synthesized in this process. */
import { createHash } from 'node:crypto';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { Vpc } from 'aws-cdk-lib/aws-ec2';
import { DockerImageAsset } from 'aws-cdk-lib/aws-ecr-assets';
import { AccountRootPrincipal, Role } from 'aws-cdk-lib/aws-iam';
import { CfnFunction } from 'aws-cdk-lib/aws-lambda';
import { Asset } from 'aws-cdk-lib/aws-s3-assets';
import { CfnTopic, Topic } from 'aws-cdk-lib/aws-sns';
import { Queue } from 'aws-cdk-lib/aws-sqs';
import {
  Annotations,
  App,
  CfnOutput,
  CfnParameter,
  CfnRule,
  CliCredentialsStackSynthesizer,
  Fn,
  LegacyStackSynthesizer,
  NestedStack,
  Stack,
  type StackProps,
  Stage,
  Tags,
} from 'aws-cdk-lib/core';
import type { Construct } from 'constructs';
import { unzipSync } from 'fflate';
import { describe, expect, it } from 'vitest';
import type { Manifest } from '../../cli/package/build-package.ts';
import { readApp, synthesizeApp } from '../../cli/terminal/synthesize-app.ts';
import { writePackage } from '../../cli/terminal/write-package.ts';
import { zipFolder } from '../../cli/terminal/zip-folder.ts';
import { describeSources } from '../../lambda/authoring/describe-entry.ts';
import { Receiver } from '../../lib/receiver.ts';
import { anOperator } from '../support/cli/an-operator.ts';
import { aFolder } from '../support/stack/a-folder.ts';
import { aPreset, aTable, someSources, standInBundles } from '../support/stack/a-stack.ts';

const ENV = { account: '111122223333', region: 'eu-central-1' };
const BUCKET = { Ref: 'AssetBucket' };

const anApp = (context: Readonly<Record<string, unknown>> = {}) =>
  new App({ outdir: aFolder(), builtinCloudFormationValidation: false, context });

const addReceiver = (scope: Construct, id = 'Hooks') =>
  new Receiver(scope, id, {
    declarations: { sources: describeSources(someSources({ shop: aPreset() })), consumer: false },
    bundles: standInBundles(),
  });

/** A stack that is marked as having a receiver, which is much faster than having one. */
function aMarkedStack(scope: Construct = anApp(), id = 'Shop', props: StackProps = {}): Stack {
  const stack = new Stack(scope, id, props);
  new Topic(stack, 'Topic').node.addMetadata('oncehook', { v: 1 });
  return stack;
}

function aFolderWith(files: Readonly<Record<string, string>>): string {
  const folder = aFolder();
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  return folder;
}

async function pack(scope: Construct, args: readonly string[] = [], out = join(aFolder(), 'package')) {
  const assembly = App.of(scope.node.root)?.synth().directory ?? '';
  const operator = anOperator({
    synthesize: async (context, use) => use({ ...readApp(assembly), context, output: '' }),
    writePackage,
  });
  const code = await operator.run('package', '--out', out, ...args);
  const text = (name: string) => readFileSync(join(out, name), 'utf8');
  const manifest = (): Manifest => JSON.parse(text('manifest.json'));
  return { ...operator, code, out, assembly, text, manifest, template: () => JSON.parse(text(manifest().template)) };
}

async function refusalOf(scope: Construct, ...args: readonly string[]): Promise<string> {
  const { code, noted, out } = await pack(scope, args);
  expect([code, existsSync(out)]).toEqual([1, false]);
  return noted.join('\n');
}

describe('a package', () => {
  it("has the resources and outputs of cdk deploy, with only their code's location changed", async () => {
    const stack = new Stack(anApp(), 'Shop');
    addReceiver(stack);

    const { template, manifest, assembly, noted } = await pack(stack);

    const deployed = JSON.parse(readFileSync(join(assembly, 'Shop.template.json'), 'utf8'));
    const {
      Parameters: _,
      Rules: __,
      ...expected
    } = JSON.parse(JSON.stringify(deployed), (key, value) =>
      key === 'Code' ? { S3Bucket: BUCKET, S3Key: manifest().assets[0] } : value,
    );
    expect(template()).toEqual({
      ...expected,
      Parameters: { AssetBucket: expect.anything(), PackageTemplate: expect.objectContaining({ Default: 'unknown' }) },
      Outputs: { ...expected.Outputs, PackageTemplate: expect.objectContaining({ Value: { Ref: 'PackageTemplate' } }) },
    });
    expect(noted).toEqual([expect.stringMatching(/^warning: Shop\/Hooks.*alarms notify nobody/)]);
  });

  it('names every file but the manifest by its content, and lists them all', async () => {
    const stack = aMarkedStack(anApp(), 'Shop', { tags: { team: 'billing' } });
    const { s3ObjectKey } = new Asset(stack, 'Site', { path: aFolderWith({ a: 'a' }), assetHash: 'fixed' });
    new CfnOutput(stack, 'Key', { value: s3ObjectKey });
    new CfnParameter(stack, 'Table');

    const { out, manifest } = await pack(stack);

    const { template, stackPolicy, assets, ...rest } = manifest();
    expect(readdirSync(out)).toEqual([template, stackPolicy, ...assets, 'manifest.json'].toSorted());
    for (const name of [template, stackPolicy, ...assets]) {
      expect(name.split('.')[0]).toBe(
        createHash('sha256')
          .update(readFileSync(join(out, name)))
          .digest('hex'),
      );
    }
    expect(rest).toEqual({
      stack: 'Shop',
      account: null,
      region: null,
      parameters: ['AssetBucket', 'PackageTemplate', 'Table'],
      tags: { team: 'billing' },
    });
  });

  it("has the tags of Tags.of() in its template, but not those of the stack's tags prop", async () => {
    const stack = aMarkedStack(anApp({ '@aws-cdk/core:explicitStackTags': true }), 'Shop', {
      tags: { team: 'billing' },
    });
    Tags.of(stack).add('app', 'shop');

    const { Resources } = (await pack(stack)).template();

    expect(Object.values(Resources)).toMatchObject([{ Properties: { Tags: [{ Key: 'app', Value: 'shop' }] } }]);
  });

  it('has a stack policy that denies only replacing or deleting a table', async () => {
    const { text, manifest } = await pack(aMarkedStack());

    expect(JSON.parse(text(manifest().stackPolicy)).Statement).toEqual([
      { Effect: 'Allow', Principal: '*', Action: 'Update:*', Resource: '*' },
      {
        Effect: 'Deny',
        Principal: '*',
        Action: ['Update:Replace', 'Update:Delete'],
        Resource: '*',
        Condition: { StringEquals: { ResourceType: ['AWS::DynamoDB::GlobalTable', 'AWS::DynamoDB::Table'] } },
      },
    ]);
  });

  it.each<[string, () => StackProps]>([
    ['no env', () => ({})],
    ['a Region', () => ({ env: { region: ENV.region } })],
    ['an account and a Region', () => ({ env: ENV })],
    ['another synthesizer', () => ({ synthesizer: new CliCredentialsStackSynthesizer({ bucketPrefix: 'shop/' }) })],
  ])('uses its own bucket in URLs and grants, for a stack with %s', async (_, props) => {
    const stack = aMarkedStack(anApp(), 'Shop', props());
    const asset = new Asset(stack, 'Prices', { path: join(aFolderWith({ 'prices.csv': '1,2' }), 'prices.csv') });
    asset.grantRead(new Role(stack, 'Reader', { assumedBy: new AccountRootPrincipal() }));
    new CfnOutput(stack, 'Url', { value: asset.s3ObjectUrl });

    const { text, manifest, template } = await pack(stack);

    const [name = ''] = manifest().assets;
    expect([name.slice(64), text(name)]).toEqual(['.csv', '1,2']);
    expect(text(manifest().template)).not.toMatch(/hnb659fds|Bootstrap/);
    expect(template().Outputs.Url.Value).toBeOneOf([
      { 'Fn::Sub': `s3://\${AssetBucket}/${name}` },
      { 'Fn::Join': ['', ['s3://', BUCKET, `/${name}`]] },
    ]);
    expect(JSON.stringify(template().Resources)).toContain(JSON.stringify(BUCKET));
  });

  it.each([{}, { env: ENV }])("passes its bucket to the app's nested stacks, with %j", async (props) => {
    const stack = aMarkedStack(anApp(), 'Shop', props);
    addReceiver(new NestedStack(stack, 'Inner'));

    const { text, manifest, template, noted } = await pack(stack);

    const [inner = '', archive] = ['.json', '.zip'].map((end) => manifest().assets.find((name) => name.endsWith(end)));
    expect(Object.values(template().Resources)).toContainEqual(
      expect.objectContaining({ Properties: expect.objectContaining({ Parameters: { AssetBucket: BUCKET } }) }),
    );
    expect(text(manifest().template)).toContain(inner);
    expect(JSON.stringify(JSON.parse(text(inner)))).toContain(JSON.stringify({ S3Bucket: BUCKET, S3Key: archive }));
    expect(text(manifest().template) + text(inner)).not.toContain('hnb659fds');
    expect(noted.at(-1)).toEqual(expect.stringContaining('stack policy does not cover nested stacks'));
  });

  it.each([
    [{}, {}],
    [{ region: ENV.region }, { 'AWS::Region': ENV.region }],
    [ENV, { 'AWS::AccountId': ENV.account, 'AWS::Region': ENV.region }],
  ])('makes CloudFormation reject a deployment outside the env %j', async (env, required) => {
    const stack = aMarkedStack(anApp(), 'Shop', { env });
    new CfnRule(stack, 'Own').addAssertion(Fn.conditionEquals('a', 'a'), 'Always true');

    const { Own, PackageEnvironment } = (await pack(stack)).template().Rules;

    expect(Own).toBeDefined();
    expect(PackageEnvironment?.Assertions ?? []).toEqual(
      Object.entries(required).map(([Ref, value]) => ({
        Assert: { 'Fn::Equals': [{ Ref }, value] },
        AssertDescription: expect.stringContaining(value),
      })),
    );
  });

  it('keeps the files of an earlier package in its folder', async () => {
    const earlier = await pack(aMarkedStack());
    const { template } = earlier.manifest();
    const changed = aMarkedStack();
    new Topic(changed, 'Another');

    const { manifest, out } = await pack(changed, [], earlier.out);

    expect(manifest().template).not.toBe(template);
    expect(readdirSync(out)).toContain(template);
  });

  it.each<[string, string, StackProps]>([
    ['Shop-live (account any, Region any)', 'Shop-live', {}],
    ['Shop (account 111122223333, Region any)', 'Shop', { env: { account: ENV.account } }],
    ['Shop (account any, Region eu-central-1)', 'Shop', { env: { region: ENV.region } }],
  ])("writes nothing for %s to the folder of another stack's package", async (stack, id, props) => {
    const earlier = await pack(aMarkedStack());
    const before = [earlier.manifest(), readdirSync(earlier.out)];

    const { code, noted, manifest, out } = await pack(aMarkedStack(anApp(), id, props), [], earlier.out);

    expect([code, manifest(), readdirSync(out)]).toEqual([1, ...before]);
    expect(noted).toEqual([
      expect.stringContaining(`of Shop (account any, Region any), but this one is for ${stack}.`),
    ]);
  });

  it("does not overwrite another tool's manifest", async () => {
    const { code, noted, text } = await pack(aMarkedStack(), [], aFolderWith({ 'manifest.json': '{}' }));

    expect([code, text('manifest.json')]).toEqual([1, '{}']);
    expect(noted).toEqual([expect.stringContaining('is not the manifest of a package')]);
  });
});

describe('the choice of a stack', () => {
  function twoStages(): App {
    const app = anApp();
    new Topic(new Stack(app, 'Data'), 'Topic');
    aMarkedStack(new Stage(app, 'Test'));
    aMarkedStack(new Stage(app, 'Live', { env: ENV }));
    return app;
  }

  it('defaults to the only stack with a receiver', async () => {
    const app = anApp();
    new Topic(new Stack(app, 'Data'), 'Topic');

    expect((await pack(aMarkedStack(app))).manifest().stack).toBe('Shop');
  });

  it.each(['Live/Shop', 'Live-Shop'])('accepts %s, and prints the stack with its context', async (name) => {
    const { printed } = await pack(twoStages(), [name, '-c', 'stage=live', '-c', 'filter=a=b']);

    expect(printed.slice(0, 4)).toEqual([
      'Stack       Live-Shop',
      'Context     stage="live" filter="a=b"',
      'Account     111122223333',
      'Region      eu-central-1',
    ]);
  });

  it('lists the stacks if the name is missing or wrong', async () => {
    expect(await refusalOf(twoStages())).toContain('Name the stack to package: Test/Shop, Live/Shop.');
    expect(await refusalOf(twoStages(), 'Shop')).toMatch(/no stack Shop\..*: Test\/Shop, Live\/Shop, Data\./);
  });
});

describe('oncehook package rejects', () => {
  it('a container image', async () => {
    const stack = aMarkedStack();
    new DockerImageAsset(stack, 'Image', { directory: aFolderWith({ Dockerfile: 'FROM scratch' }) });

    expect(await refusalOf(stack)).toContain('Shop builds a container image');
  });

  it.each([
    ['strong', ENV],
    ['weak', ENV],
    ['strong', { ...ENV, region: 'us-east-1' }],
    ['weak', { ...ENV, account: '444455556666' }],
  ])('a %s reference to a stack in %j', async (strength, env) => {
    const app = anApp({ '@aws-cdk/core:defaultCrossStackReferences': strength });
    const { ref } = new CfnTopic(new Stack(app, 'Data', { env, crossRegionReferences: true }), 'Topic');
    const stack = aMarkedStack(app, 'Shop', { env: ENV, crossRegionReferences: true });
    new Topic(stack, 'Reader', { displayName: ref });

    expect(await refusalOf(stack)).toContain('Shop refers to a resource of the stack Data');
  });

  it("a nested stack's reference to another stack", async () => {
    const app = anApp();
    const { tableName } = aTable(new Stack(app, 'Data'), 'Orders', 'id');
    new Topic(new NestedStack(aMarkedStack(app), 'Inner'), 'Reader', { displayName: tableName });

    expect(await refusalOf(app)).toContain('Shop refers to a resource of the stack Data');
  });

  it('a lookup without a cached result, also in a stage', async () => {
    const stack = aMarkedStack(new Stage(anApp(), 'Live', { env: ENV }));
    Vpc.fromLookup(stack, 'Vpc', { vpcName: 'shop' });

    expect(await refusalOf(stack)).toMatch(/lookup vpc-provider:.* has no cached result.*cdk\.context\.json/);
  });

  it("a construct's error", async () => {
    const stack = aMarkedStack();
    Annotations.of(stack).addError('No subnet fits');

    expect(await refusalOf(stack)).toContain('Shop: No subnet fits');
  });

  it('the assets of the legacy synthesizer', async () => {
    const stack = aMarkedStack(anApp(), 'Shop', { synthesizer: new LegacyStackSynthesizer() });
    new Asset(stack, 'Site', { path: aFolderWith({ a: 'a' }) });

    expect(await refusalOf(stack)).toContain('legacy stack synthesizer');
  });

  it('a logical ID that it needs', async () => {
    expect(await refusalOf(new CfnOutput(aMarkedStack(), 'PackageTemplate', { value: 'a' }))).toContain(
      'ID PackageTemplate',
    );
    expect(await refusalOf(new CfnParameter(aMarkedStack(), 'AssetBucket'))).toContain(
      'needs the logical ID AssetBucket',
    );
  });
});

describe('oncehook package warns about', () => {
  async function warningsOf(stack: Stack): Promise<readonly string[]> {
    const { code, noted } = await pack(stack);
    expect(code).toBe(0);
    return noted.filter((line) => !line.includes('The alarms notify nobody'));
  }

  it('nesting a receiver whose ID is Default', async () => {
    const stack = new Stack(anApp(), 'Shop');
    addReceiver(stack, 'Default');

    expect(await warningsOf(stack)).toEqual([expect.stringMatching(/only as the top-level stack Shop\..*Default/)]);
  });

  it.each([
    [20, []],
    [
      46,
      ['Work', 'Receive'].map((name) =>
        expect.stringMatching(`${name}Function\\w+ need about \\d+ bytes, but Lambda allows 4096`),
      ),
    ],
  ])('variables that may not fit, with %i queues whose ARNs are parameters', async (length, expected) => {
    const stack = new Stack(anApp(), 'Shop');
    const publishesTo = Array.from({ length }, (_, n) => `runners-${n}`);
    const aQueue = (name: string) =>
      Queue.fromQueueArn(stack, name, new CfnParameter(stack, `${name}-arn`).valueAsString);
    const sources = describeSources(someSources({ shop: aPreset() }));
    new Receiver(stack, 'Hooks', {
      declarations: {
        sources: sources.map((source) => ({ ...source, process: 'queued', publishesTo })),
        consumer: false,
      },
      bundles: standInBundles(),
      targets: Object.fromEntries(publishesTo.map((name) => [name, aQueue(name)])),
    });

    expect(await warningsOf(stack)).toEqual(expected);
  });

  it.each([
    [4096, []],
    [4097, [expect.stringContaining('Report need about 4097 bytes')]],
  ])("a nested stack's function, whose variables have an estimated %i bytes", async (bytes, expected) => {
    const stack = aMarkedStack();
    const nested = new NestedStack(stack, 'Nested');
    // The estimate is 64 bytes for the ARN, and 15 for the Region.
    const text = 'é'.repeat(100) + 'x'.repeat(bytes - 200 - 64 - 15 - '{"A":"","B":""}'.length);
    const variables = { A: new Topic(nested, 'Topic').topicArn, B: `${nested.region}${text}` };
    new CfnFunction(nested, 'Report', { code: { zipFile: '' }, role: 'role', environment: { variables } });

    expect(await warningsOf(stack)).toEqual(expected);
  });

  it('a stack that must only be deployed first, and accepts an import from outside the app', async () => {
    const app = anApp();
    const stack = aMarkedStack(app);
    stack.node.addDependency(new Topic(new Stack(app, 'Data'), 'Topic'));
    new Topic(stack, 'Reader', { displayName: Fn.importValue('shared-name') });

    expect(await warningsOf(stack)).toEqual(['warning: Shop depends on the stack Data. Deploy that first.']);
  });

  it("a construct's warning, and settings that are not part of a template", async () => {
    const stack = aMarkedStack(anApp(), 'Shop', { terminationProtection: true });
    Annotations.of(stack).addWarningV2('alarms', 'Alarms notify nobody.');

    expect(await warningsOf(stack)).toEqual([
      'warning: Shop: Alarms notify nobody.',
      expect.stringContaining('terminationProtection'),
    ]);
  });
});

describe('synthesis for a package', () => {
  /** A project whose app runs a script, with an empty assembly. */
  const aProject = (script: string) =>
    aFolderWith({
      'cdk.json': JSON.stringify({ app: 'node app.cjs', context: { stage: 'test', team: 'billing' } }),
      'app.cjs': `require('fs').writeFileSync(process.env.CDK_OUTDIR + '/manifest.json', '{}'); ${script}`,
    });

  it('passes the context, invents no account or Region, bundles every stack and removes its output', async () => {
    const project = aProject('console.error(JSON.stringify(process.env))');

    const env = await synthesizeApp(project, { stage: 'live' }, ({ output }) => JSON.parse(output));

    expect(JSON.parse(env.CDK_CONTEXT_JSON)).toEqual({
      stage: 'live',
      team: 'billing',
      'aws:cdk:enable-path-metadata': true,
    });
    for (const name of ['CDK_DEFAULT_ACCOUNT', 'CDK_DEFAULT_REGION']) expect(env[name]).toBe(process.env[name]);
    expect(existsSync(env.CDK_OUTDIR)).toBe(false);
  });

  it("prints a failed app's output line by line", async () => {
    const project = aProject("console.error('bin/app.ts:8\\nError: no such stage'); process.exit(1)");
    const operator = anOperator({ synthesize: (values, use) => synthesizeApp(project, values, use) });

    expect(await operator.run('package', '--out', 'package')).toBe(1);
    expect(operator.noted).toEqual(['oncehook: CDK synthesis failed: ', 'bin/app.ts:8', 'Error: no such stage']);
  });

  it('reports Ctrl-C as an interruption, and not as a failure of the app', async () => {
    const project = aProject("process.kill(process.pid, 'SIGINT')");
    const operator = anOperator({ synthesize: (values, use) => synthesizeApp(project, values, use) });
    operator.interruption.abort();

    expect(await operator.run('package', '--out', 'package')).toBe(1);
    expect(operator.noted).toEqual(['oncehook: Interrupted. No package was written.']);
  });

  it('explains a lookup in a stack without an account', async () => {
    const message = await Promise.resolve()
      .then(() => Vpc.fromLookup(aMarkedStack(), 'Vpc', { vpcName: 'shop' }))
      .catch(String);
    const project = aProject(`throw new Error(${JSON.stringify(message)})`);
    const operator = anOperator({ synthesize: (values, use) => synthesizeApp(project, values, use) });

    expect(await operator.run('package', '--out', 'package')).toBe(1);
    expect(operator.noted).toEqual([expect.stringMatching(/^oncehook: The app has a lookup.*set CDK_DEFAULT_ACCOUNT/)]);
  });
});

describe('an archive', () => {
  it('has the files of subfolders and of symbolic links', () => {
    const folder = aFolderWith({ 'zoë.txt': 'z' });
    mkdirSync(join(folder, 'lib'));
    symlinkSync(aFolderWith({ '.env': 'e' }), join(folder, 'lib/linked'));

    const files = Object.entries(unzipSync(zipFolder(folder)));

    expect(files.map(([name, bytes]) => [name, Buffer.from(bytes).toString()])).toEqual([
      ['lib/linked/.env', 'e'],
      ['zoë.txt', 'z'],
    ]);
  });

  it("depends on a file's executable bit, but not on its other permissions or its time", () => {
    const folder = aFolderWith({ run: 'x' });
    const withMode = (mode: number) => {
      chmodSync(join(folder, 'run'), mode);
      utimesSync(join(folder, 'run'), mode, mode);
      return Buffer.from(zipFolder(folder));
    };
    // The mode is at byte 40 of the entry in the central directory.
    const modeIn = (zip: Buffer) => zip.readUInt16LE(zip.indexOf('PK\x01\x02') + 40).toString(8);

    expect(withMode(0o600)).toEqual(withMode(0o666));
    expect([withMode(0o600), withMode(0o700)].map(modeIn)).toEqual(['100644', '100755']);
  });
});
