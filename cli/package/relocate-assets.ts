import { recordOf } from '../base/json-values.ts';
import type { FileAsset } from '../base/synthesized-app.ts';

type Fields = Readonly<Record<string, unknown>>;

export const BUCKET_PARAMETER = 'AssetBucket';
const BUCKET = { Ref: BUCKET_PARAMETER };

/**
 * Points a template's resources and outputs at the package's bucket and file names. The CDK names its own bucket in
 * plain text if the stack has an account and a Region, and otherwise in `Fn::Sub`. Either can be part of a longer
 * value, such as a URL or the ARN in a grant.
 *
 * @param nameOf Returns an asset's name in the package. It is called only for assets that the template uses.
 */
export function relocateAssets(
  template: Fields,
  assets: readonly FileAsset[],
  nameOf: (asset: FileAsset) => string,
): Fields {
  const buckets = [...new Set(assets.map(({ bucket }) => RegExp.escape(bucket)))];
  if (buckets.length === 0) return template;
  const bucketName = new RegExp(`(?<![\\w.-])(?:${buckets.join('|')})(?![\\w-])`);

  /** Renames the assets in a text, and splits it at each mention of the bucket. */
  const split = (text: string): readonly string[] =>
    assets
      .filter(({ key }) => text.includes(key))
      .reduce((renamed, asset) => renamed.replaceAll(asset.key, nameOf(asset)), text)
      .split(bucketName);

  function relocate(value: unknown): unknown {
    if (typeof value === 'string') {
      const [first, ...rest] = split(value);
      if (rest.length === 0) return first;
      const parts = [first, ...rest.flatMap((text) => [BUCKET, text])].filter((part) => part !== '');
      return parts.length === 1 ? BUCKET : { 'Fn::Join': ['', parts] };
    }
    if (Array.isArray(value)) return value.map(relocate);
    if (typeof value !== 'object' || value === null) return value;
    const fields = recordOf(value);
    if (!('Fn::Sub' in fields)) return mapValues(fields, relocate);
    const [pattern, variables] = [fields['Fn::Sub']].flat();
    const placeholder = `\${${BUCKET_PARAMETER}}`;
    const text = split(String(pattern)).join(placeholder);
    if (text === placeholder) return BUCKET;
    return { 'Fn::Sub': variables === undefined ? text : [text, relocate(variables)] };
  }

  function relocateResource(value: unknown): unknown {
    const resource = recordOf(value);
    const { Type: type, Properties: properties } = resource;
    if (properties === undefined) return resource;
    const relocated = recordOf(relocate(properties));
    const isPackagedStack =
      type === 'AWS::CloudFormation::Stack' &&
      assets.some(({ key, isNestedTemplate }) => isNestedTemplate && JSON.stringify(properties).includes(key));
    const passed = isPackagedStack && {
      Parameters: { ...recordOf(relocated['Parameters']), [BUCKET_PARAMETER]: BUCKET },
    };
    return { ...resource, Properties: { ...relocated, ...passed } };
  }

  return {
    ...template,
    Resources: mapValues(recordOf(template['Resources']), relocateResource),
    Outputs: relocate(template['Outputs']),
  };
}

const mapValues = (fields: Fields, change: (value: unknown) => unknown): Fields =>
  Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, change(value)]));
