import { createHash } from 'node:crypto';
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { Architecture, type ILayerVersion } from 'aws-cdk-lib/aws-lambda';
import { AssetStaging, Stack, Stage, Token } from 'aws-cdk-lib/core';
import type { Construct } from 'constructs';
import type { BundleJob } from '../bundling/job.ts';
import type { OncehookProps } from '../props.ts';
import { readTargets } from './publish-targets.ts';

/** Translates the construct's props into the bundler's input. */
export function jobFromProps(scope: Construct, id: string, props: OncehookProps): Omit<BundleJob, 'runtime'> {
  const { entry, bundling = {}, environment = {}, layers = [], architecture } = props;
  const folder = createHash('sha256').update(`${scope.node.path}/${id}`).digest('hex').slice(0, 8);
  const cpu = architecture?.name === Architecture.X86_64.name ? 'x64' : 'arm64';
  // Set by `oncehook start --inspect`.
  const isInspected = String(scope.node.tryGetContext('oncehook:inspect')) === 'true';
  return {
    entry,
    outdir: join(Stage.of(scope)?.outdir ?? 'cdk.out', `oncehook.${folder}`),
    bundling: isInspected ? { ...bundling, minify: false, sourceMap: true } : bundling,
    environment: Object.fromEntries(
      Object.entries(environment).map(([name, value]) => [name, Token.isUnresolved(value) ? null : value]),
    ),
    layers: layers.map(folderOf),
    release: Token.isUnresolved(props.release) ? null : props.release,
    omitHistory: String(props.history) === 'false',
    targetKinds: Object.fromEntries(readTargets(props.targets).map(({ name, kind }) => [name, kind])),
    // False for stacks that this run will not deploy, such as in `cdk list` and the local emulator.
    target: Stack.of(scope).bundlingRequired ? cpu : 'host',
  };
}

function folderOf(layer: ILayerVersion): string | null {
  const path = layer.node.findAll().find((child) => child instanceof AssetStaging)?.absoluteStagedPath;
  return path !== undefined && statSync(path, { throwIfNoEntry: false })?.isDirectory() === true ? path : null;
}
