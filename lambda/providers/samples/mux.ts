import type { BuildSample, ProviderSamples } from '../engine/sample.ts';

const asset: BuildSample = ({ id, type, iso }) => ({
  type,
  id,
  created_at: iso,
  object: { type: 'asset', id: 'asset-sample' },
  data: { id: 'asset-sample', status: 'ready', duration: 54.2 },
});

export const samples: ProviderSamples = {
  isPartial: true,
  types: { 'video.asset.ready': asset },
  generic: asset,
};
