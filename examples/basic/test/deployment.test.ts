/** Pins the names by which a deployed stack recognizes duplicates. You can change them until you first deploy. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RemovalPolicy, Stack } from 'aws-cdk-lib/core';
import { testReceiver } from 'oncehook-local/testing';
import { hooks, removalPolicy, stackNames } from '../bin/app.ts';
import { sources } from '../lambda/webhooks.ts';

test('the stacks and the construct keep their names', () => {
  const risk = 'A renamed stack or construct gets new URLs and an empty inbox, which applies resent events again.';

  assert.deepEqual([stackNames.test, stackNames.live], ['Webhooks', 'Webhooks-live'], risk);
  assert.deepEqual([Stack.of(hooks).stackName, hooks.node.path], ['Webhooks', 'Webhooks/Oncehook'], risk);
});

test('each source keeps its name', () => {
  // List each source that you deploy.
  for (const name of ['stripe']) {
    assert.ok(sources.has(name), `If ${name} is renamed, its URL changes, and its resent events are applied again.`);
  }
});

test('each source keeps its rules', () => {
  // List each key of `on` that you deploy, so that a bad merge cannot remove its rule.
  const keys = { stripe: ['invoice.paid'] };

  for (const [name, list] of Object.entries(keys)) {
    const lost = list.filter((key) => !sources.get(name)?.rules.has(key));
    assert.deepEqual(lost, [], `${name} has lost a rule. If you removed it on purpose, remove its key here too.`);
  }
});

test('an event keeps its ID', async (t) => {
  const receiver = await testReceiver({ sources });
  t.after(receiver.close);

  const { events } = await receiver.send('stripe', { id: 'evt_1', type: 'example', data: { object: { id: 'in_1' } } });

  assert.equal(events[0]?.id, 'evt_1', 'If event IDs change, resent events look new and are applied again.');
});

const isDisposable = removalPolicy === RemovalPolicy.DESTROY;

test('a disposable test stage rejects live events', { skip: !isDisposable }, () => {
  for (const { name, provider } of sources.values()) {
    const risk = `${name} accepts live events in the test stage, and cdk destroy would delete their data.`;
    assert.ok(provider.testMode, `${risk} Use its test mode, or set removalPolicy to RETAIN in bin/app.ts.`);
  }
});
