import type { BuildSample, ProviderSamples } from '../engine/sample.ts';

const push: BuildSample = ({ iso }) => ({
  actor: { display_name: 'Wren K.', type: 'user' },
  repository: { full_name: 'harbour-tools/tide-table', name: 'tide-table', type: 'repository' },
  push: {
    changes: [
      {
        new: { name: 'main', type: 'branch', target: { hash: 'a1'.repeat(20), date: iso } },
        commits: [{ hash: 'a1'.repeat(20), message: 'Read the tide gauge once a minute' }],
      },
    ],
  },
});

export const samples: ProviderSamples = {
  isPartial: true,
  types: { 'repo:push': push },
  generic: () => ({ repository: { full_name: 'harbour-tools/tide-table' } }),
};
