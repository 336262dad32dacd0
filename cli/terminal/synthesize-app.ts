import { mkdtempDisposableSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { oneLine, UserError } from '../../lambda/core/user-error.ts';
import { listOf, recordOf } from '../base/json-values.ts';
import type { AppStack, FileAsset, SynthesizedApp } from '../base/synthesized-app.ts';
import { readJson } from './read-json.ts';
import { runApp } from './run-app.ts';
import { listStackArtifacts, type StackArtifact } from './stack-artifacts.ts';
import { zipFolder } from './zip-folder.ts';

/**
 * Synthesizes a project's app with every function bundled. It has an account and a Region only if the app or the
 * environment names them.
 *
 * @param use Receives the app, whose assets can be read until it returns.
 * @throws UserError
 */
export async function synthesizeApp<T>(
  directory: string,
  values: Readonly<Record<string, string>>,
  use: (app: SynthesizedApp) => T,
): Promise<T> {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'oncehook-package-'));
  // `cdk deploy` also records each resource's construct path.
  const given = { ...values, 'aws:cdk:enable-path-metadata': true };
  const { context, errors } = await runApp({ directory, outDir: folder.path, context: given, env: process.env });
  return use({ ...readApp(folder.path), context, output: errors });
}

/** Reads a cloud assembly. @throws UserError */
export function readApp(folder: string): Pick<SynthesizedApp, 'stacks' | 'missingLookups'> {
  const { missing } = recordOf(readJson(join(folder, 'manifest.json')));
  return {
    stacks: listStackArtifacts(folder).map(readStack),
    missingLookups: listOf(missing).map((lookup) => String(recordOf(lookup)['key'])),
  };
}

function readStack(artifact: StackArtifact): AppStack {
  const { folder, stackName, path, environment, properties, dependencies, metadata } = artifact;
  const [account, region] = environment
    .split('/')
    .slice(2)
    .map((part) => (part.startsWith('unknown-') ? undefined : part));
  const ofType = (type: string) => dependencies.filter((each) => each.type === type);
  const manifests = ofType('cdk:asset-manifest').map(({ properties: { file } }) =>
    recordOf(readJson(join(folder, String(file)))),
  );
  const listed = (kind: string) => manifests.flatMap((manifest) => Object.values(recordOf(manifest[kind])));
  return {
    name: stackName,
    path,
    account,
    region,
    template: readFileSync(join(folder, String(properties['templateFile'])), 'utf8'),
    properties,
    metadata,
    dependsOn: ofType('aws:cloudformation:stack').map((other) => String(other.properties['stackName'] ?? other.id)),
    assets: listed('files').flatMap((asset) => readAsset(recordOf(asset), folder)),
    hasContainerImage: listed('dockerImages').length > 0,
  };
}

function readAsset({ source, destinations }: Readonly<Record<string, unknown>>, folder: string): readonly FileAsset[] {
  const { path, packaging } = recordOf(source);
  return Object.values(recordOf(destinations))
    .map(recordOf)
    .map(({ bucketName, objectKey }) => ({
      bucket: String(bucketName),
      key: String(objectKey),
      isNestedTemplate: String(path).endsWith('.nested.template.json'),
      read() {
        try {
          if (typeof path !== 'string') throw new Error('it is built by a command that only cdk deploy runs');
          return packaging === 'zip' ? zipFolder(resolve(folder, path)) : readFileSync(resolve(folder, path));
        } catch (error) {
          throw new UserError(`Cannot package the asset ${objectKey}: ${oneLine(error)}`);
        }
      },
    }));
}
