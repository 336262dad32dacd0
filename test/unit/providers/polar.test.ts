import { polar } from '../../../lambda/oncehook.ts';
import { byHeader } from './contract/event-ids.ts';
import { testPreset } from './contract/preset.ts';
import { TEXT } from './contract/senders.ts';

testPreset(polar, TEXT, byHeader('webhook-id', { body: { type: 'order.paid' } }));
