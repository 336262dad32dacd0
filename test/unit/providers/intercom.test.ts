import { intercom } from '../../../lambda/oncehook.ts';
import { byField } from './contract/event-ids.ts';
import { testPreset } from './contract/preset.ts';
import { TEXT } from './contract/senders.ts';

testPreset(intercom, TEXT, byField('id', { topic: 'contact.created' }));
