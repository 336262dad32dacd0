import type { BuildSample, ProviderSamples } from '../engine/sample.ts';

/** The timestamp and signature are added when the body is signed. The token is the event ID. */
const event: BuildSample = ({ id, type, now }) => ({
  signature: { timestamp: '', token: id, signature: '' },
  'event-data': {
    event: type,
    id: `event-${id}`,
    timestamp: now / 1000,
    recipient: 'lighthouse@harbour-tools.example',
    message: { headers: { 'message-id': 'sample@harbour-tools.example', subject: 'Your receipt' } },
  },
});

export const samples: ProviderSamples = {
  isPartial: true,
  types: { delivered: event, failed: event },
  generic: event,
};
