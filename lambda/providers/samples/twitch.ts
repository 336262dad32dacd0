import type { BuildSample, ProviderSamples } from '../engine/sample.ts';

const subscription = (type: string, iso: string) => ({
  id: '7f3d1c1a-0000-4000-8000-000000000001',
  type,
  version: '2',
  status: 'enabled',
  condition: { broadcaster_user_id: '1337' },
  created_at: iso,
});

const follow: BuildSample = ({ type, iso }) => ({
  subscription: subscription(type, iso),
  event: { user_id: '1234', user_login: 'wren_k', broadcaster_user_id: '1337', followed_at: iso },
});

export const samples: ProviderSamples = {
  types: {
    'channel.follow': follow,
    revocation: ({ iso }) => ({
      subscription: { ...subscription('channel.follow', iso), status: 'authorization_revoked' },
    }),
  },
  generic: ({ type, iso }) => ({ subscription: subscription(type, iso), event: {} }),
};
