import type { Template } from 'aws-cdk-lib/assertions';

/** A resource in a synthesized template. */
export interface Resource {
  readonly Type: string;
  // About forty resource types each have their own properties. With `unknown`, every assertion would need a cast or a
  // type guard that proves nothing.
  // biome-ignore lint/suspicious/noExplicitAny: only assertions read it, and they fail on a missing property
  readonly Properties: any;
  readonly DependsOn?: readonly string[];
  readonly DeletionPolicy?: string;
  readonly UpdateReplacePolicy?: string;
}

/** All resources by logical id. */
export const resourcesOf = (template: Template): Readonly<Record<string, Resource>> => template.toJSON()['Resources'];

/** The resources of a type by logical id. */
export const resourcesOfType = (template: Template, type: string): Readonly<Record<string, Resource>> =>
  Object.fromEntries(Object.entries(resourcesOf(template)).filter(([, resource]) => resource.Type === type));

/** Returns the only resource of a type in a construct, and throws unless there is exactly one. */
export function onlyResource(template: Template, type: string, construct = ''): Resource {
  const found = Object.entries(resourcesOfType(template, type)).flatMap(([id, each]) =>
    id.startsWith(construct) ? each : [],
  );
  if (found.length !== 1 || found[0] === undefined) throw new Error(`${found.length} resources are of type ${type}`);
  return found[0];
}

/** A function by its construct: `Receive`, `RetriesWork`, `OutboxDispatch`, `OutboxSweep` or `Consume`. */
export const lambda = (template: Template, construct: string): Resource =>
  byConstruct(template, 'AWS::Lambda::Function', `${construct}Function`);

/** A queue by its construct, for example `RetriesQueuesDeadLetters`. */
export const queue = (template: Template, construct: string): Resource =>
  byConstruct(template, 'AWS::SQS::Queue', construct);

/** Returns the event source mapping that invokes a function. */
export function mapping(template: Template, construct: string): Resource {
  const found = Object.values(resourcesOfType(template, 'AWS::Lambda::EventSourceMapping')).filter(({ Properties }) =>
    Properties.FunctionName.Ref.startsWith(`${construct}Function`),
  );
  if (found.length !== 1 || found[0] === undefined) throw new Error(`${found.length} mappings call ${construct}`);
  return found[0];
}

/** A table by its construct, for example `Inbox`; logical ids end in eight hex digits. */
export const table = (template: Template, construct: string): Resource =>
  byConstruct(template, 'AWS::DynamoDB::GlobalTable', `Storage${construct}`);

function byConstruct(template: Template, type: string, construct: string): Resource {
  const found = Object.entries(resourcesOfType(template, type)).find(([id]) =>
    new RegExp(`^${construct}[0-9A-F]{8}$`).test(id),
  );
  if (found === undefined) throw new Error(`there is no ${type} ${construct}`);
  return found[1];
}
