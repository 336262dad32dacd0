import { github } from '../../../lambda/oncehook.ts';
import { byHeader } from './contract/event-ids.ts';
import { testPreset } from './contract/preset.ts';
import { TEXT } from './contract/senders.ts';

testPreset(
  github,
  TEXT,
  byHeader('x-github-delivery', {
    headers: { 'x-github-event': 'membership' },
    body: { action: 'added', scope: 'team', member: { id: 1 }, team: { id: 2 } },
  }),
);
