import assert from 'node:assert/strict';
import { test } from 'node:test';
import { testReceiver, testSchedules } from 'oncehook-local/testing';
import { consumer, sources } from '../lambda/webhooks.ts';
import { sample, tables } from './sample.ts';

test('an event is counted once, despite duplicates and crashes', async (t) => {
  t.mock.method(console, 'log', () => {});

  await testSchedules({
    receiver: () => testReceiver({ sources, consumer, tables }),
    events: [sample],
    check({ items, messages, parked, outcomes }) {
      assert.deepEqual(parked, []);
      assert.equal(outcomes.find(({ warnings }) => warnings)?.warnings, undefined);
      assert.deepEqual(items('counts'), [{ eventType: 'user.created', applied: 1 }]);
      assert.equal(messages.length, 1);
    },
  });
});
