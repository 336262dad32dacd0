/**
 * Turns a synthesized stack into files that deploy without the CDK. The template is rewritten after synthesis, so the
 * app needs no change and every logical ID is that of `cdk deploy`.
 *
 * The CDK's asset publishing library is not used, because it needs AWS credentials.
 */
import { createHash } from 'node:crypto';
import { extname } from 'node:path';
import { UserError } from '../../lambda/core/user-error.ts';
import { recordOf } from '../base/json-values.ts';
import { type AppStack, type FileAsset, MANIFEST_FILE } from '../base/synthesized-app.ts';
import { BUCKET_PARAMETER, relocateAssets } from './relocate-assets.ts';

type Fields = Readonly<Record<string, unknown>>;

/** The content of `manifest.json`. Scripts read it, so its fields are a public contract. */
export interface Manifest {
  readonly stack: string;
  readonly account: string | null;
  readonly region: string | null;
  readonly template: string;
  readonly stackPolicy: string;
  /** The other files that the template needs in the bucket. */
  readonly assets: readonly string[];
  /** The names of the template's parameters. */
  readonly parameters: readonly string[];
  readonly tags: Fields;
}

export interface Package {
  readonly manifest: Manifest;
  /** The manifest comes last, so that it never names a file that has not been written. */
  readonly files: ReadonlyMap<string, Uint8Array>;
}

/**
 * Tables are matched by type, so that the policy also protects one whose logical ID has left the template.
 *
 * @see https://docs.aws.amazon.com/AWSCloudFormation/latest/UserGuide/protect-stack-resources.html
 */
const STACK_POLICY = {
  Statement: [
    { Effect: 'Allow', Principal: '*', Action: 'Update:*', Resource: '*' },
    {
      Effect: 'Deny',
      Principal: '*',
      Action: ['Update:Replace', 'Update:Delete'],
      Resource: '*',
      Condition: { StringEquals: { ResourceType: ['AWS::DynamoDB::GlobalTable', 'AWS::DynamoDB::Table'] } },
    },
  ],
};

/** What a package adds to a template. */
interface Additions {
  readonly Parameters: Fields;
  readonly Outputs?: Fields;
  readonly Rules?: Fields;
}

const NESTED: Additions = {
  Parameters: {
    [BUCKET_PARAMETER]: { Type: 'String', Description: 'The S3 bucket that holds the files of the package' },
  },
};

/**
 * Terraform keeps a template's URL in its state even if CloudFormation rolled the update back, and then plans no change.
 * It does read parameters back, so one that names the template makes it try again.
 */
const TOP_LEVEL: Additions = {
  Parameters: {
    ...NESTED.Parameters,
    PackageTemplate: { Type: 'String', Default: 'unknown', Description: "This template's file name" },
  },
  Outputs: { PackageTemplate: { Value: { Ref: 'PackageTemplate' }, Description: 'The package that is deployed' } },
};

/**
 * Makes CloudFormation reject another account or Region than the stack's `env`, as `cdk deploy` does. The template's
 * ARNs would be wrong there, and a stack of the same name may be another stage.
 */
function environmentRule({ account, region }: AppStack): Pick<Additions, 'Rules'> {
  const Assertions = [
    { what: 'account', Ref: 'AWS::AccountId', value: account },
    { what: 'Region', Ref: 'AWS::Region', value: region },
  ]
    .filter(({ value }) => value !== undefined)
    .map(({ what, Ref, value }) => ({
      Assert: { 'Fn::Equals': [{ Ref }, value] },
      AssertDescription: `This package was built for the ${what} ${value}.`,
    }));
  return Assertions.length === 0 ? {} : { Rules: { PackageEnvironment: { Assertions } } };
}

/** @throws UserError if an asset cannot be read, or the app already uses a logical ID that the package needs. */
export function buildPackage(stack: AppStack): Package {
  const files = new Map<string, Uint8Array>();
  const names = new Map<FileAsset, string>();

  /**
   * Names a file by its content. With a fixed name, Terraform would see the same URL, and leave the stack as it is.
   *
   * The CDK's asset hash is not used, because an app can set its own, so two different files could share a name.
   */
  function add(bytes: Uint8Array, extension: string): string {
    const name = createHash('sha256').update(bytes).digest('hex') + extension;
    files.set(name, bytes);
    return name;
  }

  function nameOf(asset: FileAsset): string {
    return names.getOrInsertComputed(asset, () =>
      asset.isNestedTemplate
        ? addTemplate(Buffer.from(asset.read()).toString(), NESTED).name
        : add(asset.read(), extname(asset.key)),
    );
  }

  function addTemplate(text: string, additions: Additions) {
    const template = withAdditions(withoutBootstrap(recordOf(JSON.parse(text))), additions);
    // An app can turn indentation off to stay below CloudFormation's size limit.
    const bytes = encode(relocateAssets(template, stack.assets, nameOf), text.includes('\n') ? 1 : 0);
    return { name: add(bytes, '.template.json'), parameters: Object.keys(recordOf(template['Parameters'])) };
  }

  const { name: template, parameters } = addTemplate(stack.template, { ...TOP_LEVEL, ...environmentRule(stack) });
  const assets = [...new Set(names.values())].toSorted();
  const manifest: Manifest = {
    stack: stack.name,
    account: stack.account ?? null,
    region: stack.region ?? null,
    template,
    stackPolicy: add(encode(STACK_POLICY, 2), '.policy.json'),
    assets,
    parameters,
    tags: recordOf(stack.properties['tags']),
  };
  return { manifest, files: files.set(MANIFEST_FILE, encode(manifest, 2)) };
}

const encode = (value: unknown, indent: number): Uint8Array => Buffer.from(`${JSON.stringify(value, null, indent)}\n`);

/** Removes the check of the bootstrap stack's version, which reads a parameter that only that stack creates. */
function withoutBootstrap({ Parameters, Rules, ...template }: Fields): Fields {
  const { CheckBootstrapVersion: check, ...rules } = recordOf(Rules);
  const { BootstrapVersion: _, ...parameters } = recordOf(Parameters);
  return {
    ...template,
    Parameters: check === undefined ? Parameters : parameters,
    ...(Object.keys(rules).length > 0 && { Rules: rules }),
  };
}

function withAdditions(template: Fields, { Parameters, Outputs, Rules }: Additions): Fields {
  const section = (name: string): Fields => recordOf(template[name]);
  const taken = [
    ...Object.keys(Parameters).filter((id) => id in section('Parameters') || id in section('Resources')),
    ...Object.keys(Outputs ?? {}).filter((id) => id in section('Outputs')),
    ...Object.keys(Rules ?? {}).filter((id) => id in section('Rules')),
  ];
  if (taken.length > 0) throw new UserError(`The package needs the logical ID ${taken[0]}. Rename it in your stack.`);
  return {
    ...template,
    Parameters: { ...Parameters, ...section('Parameters') },
    ...(Outputs !== undefined && { Outputs: { ...section('Outputs'), ...Outputs } }),
    ...(Rules !== undefined && { Rules: { ...section('Rules'), ...Rules } }),
  };
}
