import { oneLine } from '../../lambda/core/user-error.ts';
import type { AnyPreset } from '../../lambda/providers/engine/preset.ts';
import type { ProviderSamples } from '../../lambda/providers/engine/sample.ts';

type Samples = ProviderSamples & Required<Pick<ProviderSamples, 'newId'>>;

/**
 * The samples of a preset, from the file of its name in `samples/`; a preset without one has an empty set. A bundler takes
 * in every file that the import may mean.
 */
export async function samplesOf({ name }: AnyPreset): Promise<Samples> {
  if (!/^[a-z0-9-]+$/.test(name)) return NO_SAMPLES;
  try {
    const module: { readonly samples: ProviderSamples } = await import(`../../lambda/providers/samples/${name}.ts`);
    return { ...NO_SAMPLES, ...module.samples };
  } catch (error) {
    // The one is Node's, the other what esbuild puts into a bundle.
    if (/^(Cannot find module|Module not found in bundle)/.test(oneLine(error))) return NO_SAMPLES;
    throw error;
  }
}

const NO_SAMPLES: Samples = { types: {}, newId: (uuid) => uuid };
