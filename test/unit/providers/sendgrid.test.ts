import { sendgrid } from '../../../lambda/oncehook.ts';
import { testPreset } from './contract/preset.ts';
import { ecdsa } from './contract/senders.ts';

testPreset(sendgrid, ecdsa(), {
  first: { body: [{ sg_event_id: 'e-1', event: 'open' }] },
  eventId: 'e-1',
  duplicates: {
    'in another batch': {
      body: [
        { sg_event_id: 'e-1', event: 'open' },
        { sg_event_id: 'e-2', event: 'open' },
      ],
    },
  },
  others: { 'with another id': { body: [{ sg_event_id: 'e-2', event: 'open' }] } },
});
