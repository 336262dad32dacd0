import type { BuildSample, ProviderSamples } from '../engine/sample.ts';

const meetingEnded: BuildSample = ({ id, type, now, iso }) => ({
  event: type,
  event_ts: now,
  payload: {
    account_id: 'sample-account',
    object: { id: '85746065432', uuid: id, topic: 'Tide table', type: 2, duration: 54, end_time: iso },
  },
});

export const samples: ProviderSamples = {
  isPartial: true,
  types: { 'meeting.ended': meetingEnded },
  generic: ({ id, type, now }) => ({
    event: type,
    event_ts: now,
    payload: { account_id: 'sample-account', object: { uuid: id } },
  }),
};
