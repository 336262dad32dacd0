/** One resource of a CloudFormation template. */
export interface Resource {
  readonly logicalId: string;
  readonly type: string;
  readonly properties: Readonly<Record<string, unknown>>;
  readonly metadata: Readonly<Record<string, unknown>>;
}

/** A synthesized stack. */
export interface Template {
  readonly stackName: string;
  /** The folder that asset paths are relative to. */
  readonly directory: string;
  /** Where it is made for, if that is known: names of things there are then written out. */
  readonly place?: { readonly region: string; readonly accountId: string } | undefined;
  readonly resources: ReadonlyMap<string, Resource>;
  readonly metadata?: unknown;
  /** The values of the outputs by their ids, unresolved. */
  readonly outputs: ReadonlyMap<string, unknown>;
  /** Those that other stacks may import, by the name under which they do. */
  readonly exports: ReadonlyMap<string, unknown>;
  /** Of a nested stack: the template around it, and what that hands in by the names of parameters. */
  readonly outer?: { readonly template: Template; readonly parameters: Readonly<Record<string, unknown>> } | undefined;
}

/** Reads a template from its parsed JSON. */
export function parseTemplate(
  body: Readonly<Record<string, unknown>>,
  place: Pick<Template, 'stackName' | 'directory' | 'place' | 'outer'>,
): Template {
  const resources = Object.entries(recordOf(body['Resources'])).map(([logicalId, value]): [string, Resource] => {
    const resource = recordOf(value);
    return [
      logicalId,
      {
        logicalId,
        type: String(resource['Type']),
        properties: recordOf(resource['Properties']),
        metadata: recordOf(resource['Metadata']),
      },
    ];
  });
  const outputs = Object.entries(recordOf(body['Outputs'])).map(([id, output]) => ({
    id,
    value: recordOf(output)['Value'],
    exportName: recordOf(recordOf(output)['Export'])['Name'],
  }));
  return {
    ...place,
    metadata: body['Metadata'],
    resources: new Map(resources),
    outputs: new Map(outputs.map(({ id, value }) => [id, value])),
    exports: new Map(
      outputs.flatMap(({ exportName, value }) => (typeof exportName === 'string' ? [[exportName, value]] : [])),
    ),
  };
}

/** Whether a resource is a stack whose template the app has made as well. */
export const isNestedStack = ({ type, metadata }: Resource): boolean =>
  type === 'AWS::CloudFormation::Stack' && typeof metadata['aws:asset:path'] === 'string';

/** What a nested stack is called here, by the template around it and the id that it has there. */
export const nestedStackName = ({ stackName }: Template, logicalId: string): string => `${stackName}-${logicalId}`;

/** The value as an object to look into; what is none has no fields. */
export const recordOf = (value: unknown): Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value) ? Object.fromEntries(Object.entries(value)) : {};

/** The value as a list; what is none has no entries. */
export const listOf = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);
