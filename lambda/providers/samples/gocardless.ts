import { type BuildSample, type ProviderSamples, serialOf } from '../engine/sample.ts';

const event: BuildSample = ({ id, type, iso }) => {
  const [resource = '', action = 'created'] = type.split('.');
  return {
    events: [
      {
        id,
        created_at: iso,
        resource_type: resource,
        action,
        links: { [resource.replace(/s$/, '')]: resource === 'payments' ? `PM${serialOf(id)}` : 'PM00SAMPLE001' },
        details: { origin: 'gocardless', cause: `${resource.replace(/s$/, '')}_${action}`, description: 'A sample.' },
        metadata: {},
      },
    ],
  };
};

export const samples: ProviderSamples = {
  types: { 'payments.confirmed': event, 'payments.failed': event, 'mandates.cancelled': event },
  generic: event,
  newId: (uuid) => `EV${uuid.replaceAll('-', '').slice(0, 12).toUpperCase()}`,
};
