import type { BuildSample, ProviderSamples } from '../engine/sample.ts';

const changes: BuildSample = () => ({
  list_folder: { accounts: ['dbid:AAsample'] },
  delta: { users: [12345] },
});

export const samples: ProviderSamples = {
  types: { changes },
};
