import { describe, expect, it } from 'vitest';
import { aParkedReceipt, DISCARD, REDRIVE, REPLAY } from '../../../../support/history/a-parked-receipt.ts';

describe.each([
  REPLAY,
  'events replay --release to-1 --reason wrong --yes',
  'inbox clear ledger a1 --reason wrong --yes',
])('the preview of %s', (line) => {
  it.each([
    [[DISCARD], true, ['1 discarded message']],
    [[], true, ['step results']],
    [[], false, []],
  ])('after %j, with steps %s, mentions only %j', async (lines, hasSteps, expected) => {
    const { run, emitTo } = await aParkedReceipt({ hasSteps });
    for (const each of lines) await run(each);
    emitTo('right', 'other');

    const { notes } = await run(line);

    expect(notes.match(/1 discarded message|step results|old payload|numbered afresh/g) ?? []).toEqual(expected);
  });

  it('warns that a message which is being retried can be applied with its old payload', async () => {
    const { run, emitTo, consume, api } = await aParkedReceipt();
    api.fail();
    await run(REDRIVE);
    await consume();
    emitTo('right', 'other');

    expect((await run(line)).notes).toContain('The old payload of 1 waiting message can still be applied');
  });
});

it('the preview of a replay warns that the messages of an event without an inbox row are sent again', async () => {
  const { run, passDays } = await aParkedReceipt();
  await passDays(15);

  expect((await run(REPLAY)).notes).toContain('numbered afresh');
});
