import { square } from '../../../lambda/oncehook.ts';
import { byField } from './contract/event-ids.ts';
import { testPreset } from './contract/preset.ts';
import { TEXT } from './contract/senders.ts';

testPreset(square, TEXT, byField('event_id', { type: 'payment.updated' }));
