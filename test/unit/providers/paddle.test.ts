import { paddle } from '../../../lambda/oncehook.ts';
import { byField } from './contract/event-ids.ts';
import { testPreset } from './contract/preset.ts';
import { TEXT } from './contract/senders.ts';

testPreset(paddle, TEXT, byField('event_id', { event_type: 'subscription.updated' }));
