import type { BuildSample, ProviderSamples } from '../engine/sample.ts';

const event: BuildSample = ({ type, now, iso }) => ({
  type,
  timestamp: iso,
  data: { id: 'user_sample', object: 'user', updated_at: now },
});

export const samples: ProviderSamples = {
  types: { 'user.created': event, 'user.updated': event },
  generic: event,
  newId: (uuid) => `msg_${uuid.replaceAll('-', '').slice(0, 24)}`,
};
