import { join } from 'node:path';
import { listOf, recordOf } from '../base/json-values.ts';
import { readJson } from './read-json.ts';

type Fields = Readonly<Record<string, unknown>>;

/** A construct's metadata entry in the cloud assembly manifest. */
export interface MetadataEntry {
  /** Path of the construct, such as `Shop/Webhooks`. */
  readonly path: string;
  readonly type: string;
  readonly data: unknown;
}

/** A top-level stack, as the manifest of a cloud assembly describes it. */
export interface StackArtifact {
  /** The folder of its assembly. Each CDK stage has its own. */
  readonly folder: string;
  readonly stackName: string;
  /** The path of its construct, such as `Prod/Shop`. */
  readonly path: string;
  /** Such as `aws://111122223333/unknown-region`. */
  readonly environment: string;
  readonly properties: Fields;
  /** The artifacts that must be deployed first: asset manifests and other stacks. */
  readonly dependencies: readonly { readonly id: string; readonly type: unknown; readonly properties: Fields }[];
  readonly metadata: readonly MetadataEntry[];
}

/** Lists the stacks of a cloud assembly, including those of its stages. @throws UserError if a file is invalid. */
export function listStackArtifacts(folder: string): readonly StackArtifact[] {
  const artifacts = recordOf(recordOf(readJson(join(folder, 'manifest.json')))['artifacts']);
  return Object.entries(artifacts).flatMap(([id, value]) => {
    const artifact = recordOf(value);
    const properties = recordOf(artifact['properties']);
    if (artifact['type'] === 'cdk:cloud-assembly')
      return listStackArtifacts(join(folder, String(properties['directoryName'])));
    if (artifact['type'] !== 'aws:cloudformation:stack') return [];
    return {
      folder,
      stackName: String(properties['stackName'] ?? id),
      // The CDK appends the stack's name in parentheses if it differs from the path.
      path: String(artifact['displayName'] ?? id).replace(/ \([\w-]+\)$/, ''),
      environment: String(artifact['environment']),
      properties,
      dependencies: listOf(artifact['dependencies']).map((other) => {
        const { type, properties: its } = recordOf(artifacts[String(other)]);
        return { id: String(other), type, properties: recordOf(its) };
      }),
      metadata: readMetadata(artifact, folder),
    };
  });
}

/** Reads a stack's metadata from the manifest, and from the separate file that newer CDK versions write. */
function readMetadata(artifact: Fields, folder: string): readonly MetadataEntry[] {
  const file = artifact['additionalMetadataFile'];
  const byPath = {
    ...recordOf(artifact['metadata']),
    ...(typeof file === 'string' && recordOf(readJson(join(folder, file)))),
  };
  return Object.entries(byPath).flatMap(([path, entries]) =>
    listOf(entries)
      .map(recordOf)
      .map(({ type, data }) => ({ path: path.replace(/^\//, ''), type: String(type), data })),
  );
}
