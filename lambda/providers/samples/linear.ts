import type { BuildSample, ProviderSamples, SampleEvent } from '../engine/sample.ts';

/** The fields common to all samples. `webhookTimestamp` is replaced when the body is signed. */
const event = ({ type, now, iso }: SampleEvent) => {
  const [entity = '', action = 'update'] = type.split('.');
  return {
    action,
    type: entity,
    createdAt: iso,
    organizationId: '11111111-0000-4000-8000-000000000001',
    webhookTimestamp: now,
  };
};

const issue: BuildSample = (sample) => ({
  ...event(sample),
  data: {
    id: sample.id,
    identifier: 'TIDE-12',
    title: 'Say the unit beside every height',
    priority: 2,
    updatedAt: sample.iso,
  },
});

export const samples: ProviderSamples = {
  isPartial: true,
  types: { Issue: issue, 'Issue.create': issue, 'Issue.update': issue },
  generic: (sample) => ({ ...event(sample), data: { id: sample.id, updatedAt: sample.iso } }),
};
