import { twitch } from '../../../lambda/oncehook.ts';
import { byHeader } from './contract/event-ids.ts';
import { testPreset } from './contract/preset.ts';
import { TEXT } from './contract/senders.ts';

testPreset(twitch, TEXT, byHeader('twitch-eventsub-message-id', { body: { subscription: { type: 'stream.online' } } }));
