import { fieldsOf, isObject } from '../../../../lambda/core/unknown-value.ts';
import type { SynthesizedStack } from './assembly.ts';
import { withLocalApi } from './local-api.ts';
import { withLocalTableArns } from './local-tables.ts';
import { withLocalTargets } from './local-targets.ts';
import type { FoundReceiver, Receiver } from './receiver.ts';
import { isKnown } from './resource-types.ts';
import { isNestedStack, listOf, nestedStackName, type Resource, recordOf, type Template } from './template.ts';

/** The part of an app that the emulator runs. */
export interface ExtractedReceiver {
  /** One template with the receiver's resources and everything they refer to, from any stack. */
  readonly template: Template;
  readonly receiver: Receiver;
  /** The paths of the outermost constructs that contain no emulated resources. */
  readonly leftOut: readonly string[];
}

/** Functions and their triggers outside the receiver are not emulated. */
const NOT_EMULATED = /^AWS::(?:Lambda|Events)::/;

/**
 * Maps a resource type to the property that refers to its owner, such as a policy's role. The owner has no reference
 * back, so following its references would not find these resources.
 */
const OWNER_PROPERTIES: Readonly<Record<string, string>> = {
  'AWS::ApiGatewayV2::Stage': 'ApiId',
  'AWS::IAM::ManagedPolicy': 'Roles',
  'AWS::IAM::Policy': 'Roles',
};

/**
 * Extracts a receiver from its app: every resource under its construct, and everything those refer to, even in other
 * stacks. Logical IDs from other stacks are prefixed with the stack name, and imports become plain references.
 */
export function extractReceiver(
  stacks: readonly SynthesizedStack[],
  { path, stack, receiver }: FoundReceiver,
): ExtractedReceiver {
  const templates = stacks.map(({ template }) => template);
  const isBelow = (resource: Resource): boolean => pathOf(resource).startsWith(`${path}/`);
  // Find the receiver's template by searching for its resources. The stack that holds the receiver's metadata is always
  // the top-level one, even if the receiver is in a nested stack.
  const home = templates.find(({ resources }) => [...resources.values()].some(isBelow)) ?? stack.template;
  const taken = new Map<string, Resource>();

  const idIn = (template: Template, logicalId: string): string =>
    template === home ? logicalId : `${template.stackName}-${logicalId}`;

  function take(template: Template, resource: Resource): void {
    const logicalId = idIn(template, resource.logicalId);
    if (taken.has(logicalId)) return;
    // Add the resource to `taken` before following its references, so that circular references do not recurse forever.
    taken.set(logicalId, resource);
    taken.set(logicalId, { ...resource, logicalId, properties: recordOf(adopt(resource.properties, template)) });
  }

  /** Returns a reference's logical ID in the merged template, and includes its target if that can be emulated. */
  function follow(template: Template, logicalId: string): string {
    const resource = template.resources.get(logicalId);
    // The name is a pseudo parameter, a template parameter, or a resource in the parent of a nested stack.
    if (resource === undefined)
      return template.outer === undefined ? logicalId : follow(template.outer.template, logicalId);
    if (isKnown(resource) && !NOT_EMULATED.test(resource.type)) take(template, resource);
    return idIn(template, logicalId);
  }

  /** Rewrites the references in a value to the logical IDs of the merged template. */
  function adopt(value: unknown, template: Template): unknown {
    if (Array.isArray(value)) return value.map((entry) => adopt(entry, template));
    if (!isObject(value)) return value;
    const { Ref: ref, 'Fn::GetAtt': attribute, 'Fn::Sub': pattern, ...others } = value;
    if (typeof ref === 'string') {
      // An RDS database exposes its secret through an attachment, whose `Ref` is the secret's ARN.
      const target = template.resources.get(ref);
      if (target?.type === 'AWS::SecretsManager::SecretTargetAttachment')
        return adopt(target.properties['SecretId'], template);
      const { outer } = template;
      const given = outer?.parameters[ref];
      return outer === undefined || given === undefined ? { Ref: follow(template, ref) } : adopt(given, outer.template);
    }
    if (attribute !== undefined) {
      const [logicalId = '', ...names] = Array.isArray(attribute)
        ? attribute.map(String)
        : String(attribute).split('.');
      const nested = templates.find(({ stackName }) => stackName === nestedStackName(template, logicalId));
      return nested === undefined
        ? { 'Fn::GetAtt': [follow(template, logicalId), names.join('.')] }
        : adopt(nested.outputs.get(names.join('.').replace(/^Outputs\./, '')), nested);
    }
    if (pattern !== undefined) return { 'Fn::Sub': adoptPattern(pattern, template) };
    const imported = importedBy(others);
    if (imported !== undefined) return adopt(imported.value, imported.template);
    return Object.fromEntries(
      Object.entries(others)
        // Local functions do not run in a VPC.
        .filter(([key]) => key !== 'VpcConfig')
        .map(([key, entry]) => [key, adopt(entry, template)]),
    );
  }

  function adoptPattern(pattern: unknown, template: Template): unknown {
    const [text, own] = Array.isArray(pattern) ? pattern : [pattern, {}];
    const adopted = String(text).replaceAll(/\$\{([^!}.]+)/g, (all, name: string) =>
      name in fieldsOf(own) ? all : `\${${follow(template, name)}`,
    );
    return [adopted, adopt(own, template)];
  }

  /** Finds the value that an import refers to, and the stack that exports it. */
  function importedBy(value: Readonly<Record<string, unknown>>) {
    const output = recordOf(value['Fn::GetStackOutput']);
    for (const template of templates) {
      const found =
        template.stackName === output['StackName']
          ? template.outputs.get(String(output['OutputName']))
          : template.exports.get(String(value['Fn::ImportValue']));
      if (found !== undefined) return { template, value: found };
    }
    return undefined;
  }

  for (const resource of home.resources.values()) {
    if (isBelow(resource)) take(home, resource);
  }
  for (const template of templates) {
    for (const resource of template.resources.values()) {
      const owners = referencesIn(resource.properties[OWNER_PROPERTIES[resource.type] ?? '']);
      if (owners.some((owner) => taken.has(idIn(template, owner)))) take(template, resource);
    }
  }
  const targets = recordOf(adopt(receiver.targets, home));
  const tables = recordOf(adopt(receiver.tables, home));
  // The references in resources have been rewritten, and those in outputs have not.
  const urls = () => [receiver.urls, adopt(receiver.urls, home)].flatMap((each) => Object.entries(recordOf(each)));
  const withArns = withLocalTableArns(withLocalApi({ ...home, resources: taken }, urls), tables);
  const local = withLocalTargets(withArns.template, targets);
  return {
    template: local.template,
    receiver: {
      ...receiver,
      tables: withArns.tables,
      queues: { ...recordOf(adopt(receiver.queues, home)), ...local.queues },
      buckets: recordOf(adopt(receiver.buckets, home)),
      secrets: recordOf(adopt(receiver.secrets, home)),
      signingSecret: adopt(receiver.signingSecret, home),
      apiKeys: adopt(receiver.apiKeys, home),
    },
    leftOut: leftOutOf(templates, (template, { logicalId }) => local.template.resources.has(idIn(template, logicalId))),
  };
}

/** Where a resource is in the tree of constructs, such as `Shop/Webhooks/Receive/Function/Resource`. */
const pathOf = ({ metadata }: Resource): string => String(metadata['aws:cdk:path'] ?? '');

/** Returns the logical IDs in a property value that is a `Ref` or a list of them. */
const referencesIn = (value: unknown): readonly string[] =>
  (Array.isArray(value) ? listOf(value) : [value]).flatMap((entry) => {
    const ref = recordOf(entry)['Ref'];
    return typeof ref === 'string' ? [ref] : [];
  });

function leftOutOf(
  templates: readonly Template[],
  isTaken: (template: Template, resource: Resource) => boolean,
): readonly string[] {
  const paths = templates.flatMap((template) =>
    [...template.resources.values()]
      .filter((resource) => resource.type !== 'AWS::CDK::Metadata' && !isNestedStack(resource))
      // Do not report layers as left out, because the construct resolves imports from them when it bundles the
      // functions.
      .filter(({ type }) => type !== 'AWS::Lambda::LayerVersion')
      .map((resource) => ({ parts: pathOf(resource).split('/'), isTaken: isTaken(template, resource) })),
  );
  const above = ({ parts }: { readonly parts: readonly string[] }) =>
    parts.map((_, end) => parts.slice(0, end + 1).join('/'));
  const running = new Set(paths.filter((each) => each.isTaken).flatMap(above));
  const highest = paths
    .filter((each) => !each.isTaken)
    .flatMap((each) => above(each).find((path) => !running.has(path)) ?? []);
  return [...new Set(highest)];
}
