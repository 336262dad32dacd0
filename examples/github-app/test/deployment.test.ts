/** Pins the names by which a deployed stack recognizes duplicates. You can change them until you first deploy. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Stack } from 'aws-cdk-lib/core';
import { testReceiver } from 'oncehook-local/testing';
import { hooks, stackNames } from '../bin/app.ts';
import { sources } from '../lambda/webhooks.ts';

test('the stacks and the construct keep their names', () => {
  const risk = 'A renamed stack or construct gets new URLs and an empty inbox, which applies resent events again.';

  assert.deepEqual([stackNames.test, stackNames.live], ['GitHubApp', 'GitHubApp-live'], risk);
  assert.deepEqual([Stack.of(hooks).stackName, hooks.node.path], ['GitHubApp', 'GitHubApp/Oncehook'], risk);
});

test('each source keeps its name', () => {
  // List each source that you deploy.
  for (const name of ['github']) {
    assert.ok(sources.has(name), `If ${name} is renamed, its URL changes, and its resent events are applied again.`);
  }
});

test('each source keeps its rules', () => {
  // List each key of `on` that you deploy, so that a bad merge cannot remove its rule.
  const keys = { github: ['pull_request'] };

  for (const [name, list] of Object.entries(keys)) {
    const lost = list.filter((key) => !sources.get(name)?.rules.has(key));
    assert.deepEqual(lost, [], `${name} has lost a rule. If you removed it on purpose, remove its key here too.`);
  }
});

test('an event keeps its ID', async (t) => {
  const receiver = await testReceiver({ sources });
  t.after(receiver.close);

  const { events } = await receiver.send('github', { action: 'tested' }, { type: 'example', id: 'delivery-1' });

  assert.equal(events[0]?.id, 'delivery-1', 'If event IDs change, resent events look new and are applied again.');
});
