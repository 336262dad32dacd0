import { basename, resolve } from 'node:path';
import { UserError } from '../../../../lambda/core/user-error.ts';
import type { FunctionSpec } from '../specs/function-spec.ts';
import { physicalAttribute, physicalId, type StackLocation } from './physical-names.ts';
import type { Resolver } from './resolver.ts';
import { resourcesOf } from './resource-types.ts';
import { type Resource, recordOf, type Template } from './template.ts';

const RUNTIME = 'nodejs26.x';

/** CloudFormation's defaults: 3 s and 128 MB. */
const DEFAULT_TIMEOUT_SECONDS = 3;
const DEFAULT_MEMORY_MB = 128;

/**
 * The functions of the stack.
 *
 * @throws UserError for a function that is not plain Node.js code from a folder.
 */
export function readFunctionSpecs(
  template: Template,
  resolver: Resolver,
  location: StackLocation,
): readonly FunctionSpec[] {
  return resourcesOf(template, 'AWS::Lambda::Function').map((resource) => {
    const { logicalId, properties } = resource;
    const runtime = properties['Runtime'];
    if (runtime !== RUNTIME)
      throw new UserError(`${logicalId} has the runtime ${runtime}: the local emulator runs ${RUNTIME}`);
    const codeDirectory = resolve(template.directory, assetPathOf(resource));
    const name = physicalId(template, resource, location);
    const logging = recordOf(properties['LoggingConfig']);
    const logGroup = logging['LogGroup'];
    const logLevel = logging['ApplicationLogLevel'];
    return {
      logicalId,
      key: basename(codeDirectory),
      name,
      arn: physicalAttribute(template, resource, 'Arn', location),
      codeDirectory,
      handler: resolver.text(properties['Handler'], `${logicalId}.Handler`),
      timeoutMs: Number(properties['Timeout'] ?? DEFAULT_TIMEOUT_SECONDS) * 1000,
      memoryMb: Number(properties['MemorySize'] ?? DEFAULT_MEMORY_MB),
      mayLoop: properties['RecursiveLoop'] === 'Allow',
      logGroup: logGroup === undefined ? `/aws/lambda/${name}` : resolver.text(logGroup, `${logicalId}.LogGroup`),
      logFormat: logging['LogFormat'] === 'JSON' ? 'JSON' : 'Text',
      logLevel: typeof logLevel === 'string' ? logLevel : undefined,
      environment: readVariables(resource, resolver),
    };
  });
}

function readVariables({ properties }: Resource, resolver: Resolver): Readonly<Record<string, string>> {
  const variables = Object.entries(recordOf(recordOf(properties['Environment'])['Variables']));
  return Object.fromEntries(
    variables.map(([name, value]) => [name, resolver.text(value, `the environment variable ${name}`)]),
  );
}

function assetPathOf({ logicalId, metadata }: Resource): string {
  const path = metadata['aws:asset:path'];
  if (typeof path === 'string') return path;
  throw new UserError(`${logicalId} has no local code asset: use lambda.Code.fromAsset`);
}
