import { oneLine } from '../../lambda/core/user-error.ts';
import type { AnyPreset } from '../../lambda/providers/engine/preset.ts';
import type { ProviderSamples } from '../../lambda/providers/engine/sample.ts';

type Samples = ProviderSamples & Required<Pick<ProviderSamples, 'newId'>>;

/**
 * Loads a preset's samples from `samples/<name>.ts`. A preset without that file has no samples. The bundler includes
 * every file that the dynamic import can match.
 */
export async function samplesOf({ name }: AnyPreset): Promise<Samples> {
  if (!/^[a-z0-9-]+$/.test(name)) return NO_SAMPLES;
  try {
    const module: { readonly samples: ProviderSamples } = await import(`../../lambda/providers/samples/${name}.ts`);
    return { ...NO_SAMPLES, ...module.samples };
  } catch (error) {
    // The first message comes from Node.js, and the second from an esbuild bundle.
    if (/^(Cannot find module|Module not found in bundle)/.test(oneLine(error))) return NO_SAMPLES;
    throw error;
  }
}

const NO_SAMPLES: Samples = { types: {}, newId: (uuid) => uuid };
