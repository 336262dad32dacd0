import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { decodeTextFile } from '../../../lambda/core/encoding/text-file.ts';
import { oneLine, UserError } from '../../../lambda/core/user-error.ts';
import { isNestedStack, listOf, nestedStackName, parseTemplate, recordOf, type Template } from './template.ts';

/** A construct's metadata entry in the cloud assembly manifest. */
export interface MetadataEntry {
  /** Path of the construct, such as `Shop/Webhooks`. */
  readonly path: string;
  readonly type: string;
  readonly data: unknown;
}

/** A stack of a synthesized app. */
export interface SynthesizedStack {
  readonly template: Template;
  readonly metadata: readonly MetadataEntry[];
}

/** Reads every stack in a cloud assembly, including the stacks of its stages. */
export async function readAssembly(folder: string): Promise<readonly SynthesizedStack[]> {
  const manifest = await readJson(join(folder, 'manifest.json'));
  const stacks = Object.entries(recordOf(manifest['artifacts'])).map(async ([name, value]) => {
    const artifact = recordOf(value);
    const properties = recordOf(artifact['properties']);
    switch (artifact['type']) {
      case 'cdk:cloud-assembly':
        return readAssembly(join(folder, String(properties['directoryName'])));
      case 'aws:cloudformation:stack': {
        const stackName = String(properties['stackName'] ?? name);
        const [, accountId, region] = /^aws:\/\/(\d+)\/([\w-]+)$/.exec(String(artifact['environment'])) ?? [];
        const location = accountId === undefined || region === undefined ? undefined : { accountId, region };
        const [template, ...nested] = await readTemplates(String(properties['templateFile']), {
          stackName,
          directory: folder,
          location,
        });
        return [
          { template, metadata: await readMetadata(artifact, folder) },
          ...nested.map((each) => ({ template: each, metadata: [] })),
        ];
      }
      default:
        return [];
    }
  });
  return (await Promise.all(stacks)).flat();
}

/** Reads a template and the templates of its nested stacks. */
async function readTemplates(
  file: string,
  location: Parameters<typeof parseTemplate>[1],
): Promise<readonly [Template, ...Template[]]> {
  const template = parseTemplate(await readJson(join(location.directory, file)), location);
  const nested = [...template.resources.values()].filter(isNestedStack).map(({ logicalId, properties, metadata }) =>
    readTemplates(String(metadata['aws:asset:path']), {
      ...location,
      stackName: nestedStackName(template, logicalId),
      outer: { template, parameters: recordOf(properties['Parameters']) },
    }),
  );
  return [template, ...(await Promise.all(nested)).flat()];
}

/** Reads a stack's metadata from the manifest, and from the separate file that newer CDK versions write. */
async function readMetadata(
  artifact: Readonly<Record<string, unknown>>,
  folder: string,
): Promise<readonly MetadataEntry[]> {
  const file = artifact['additionalMetadataFile'];
  const byPath = {
    ...recordOf(artifact['metadata']),
    ...(typeof file === 'string' && (await readJson(join(folder, file)))),
  };
  return Object.entries(byPath).flatMap(([path, entries]) =>
    listOf(entries)
      .map(recordOf)
      .map(({ type, data }) => ({ path: path.replace(/^\//, ''), type: String(type), data })),
  );
}

/** Reads one of the app's JSON files. @throws UserError if it is missing or invalid. */
export async function readJson(file: string): Promise<Readonly<Record<string, unknown>>> {
  try {
    return recordOf(JSON.parse(decodeTextFile(await readFile(file))));
  } catch (error) {
    throw new UserError(`${file} cannot be read: ${oneLine(error)}`);
  }
}
