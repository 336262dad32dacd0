import type { BuildSample, ProviderSamples } from '../engine/sample.ts';

const event: BuildSample = ({ id, type, iso }) => ({
  id,
  type,
  time: iso,
  account_id: 12345,
  zendesk_event_version: '2022-11-06',
  subject: 'zen:ticket:4711',
  detail: { id: '4711', subject: 'High water is an hour late', status: 'OPEN', updated_at: iso },
  event: {},
});

export const samples: ProviderSamples = {
  isPartial: true,
  types: { 'zen:event-type:ticket.created': event },
  generic: event,
};
