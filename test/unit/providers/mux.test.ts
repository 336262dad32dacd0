import { mux } from '../../../lambda/oncehook.ts';
import { byField } from './contract/event-ids.ts';
import { testPreset } from './contract/preset.ts';
import { TEXT } from './contract/senders.ts';

testPreset(mux, TEXT, byField('id', { type: 'video.asset.ready' }));
