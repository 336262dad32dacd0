import { beforeEach, describe, expect, it } from 'vitest';
import { POSSIBLY_APPLIED } from '../../../../lambda/core/handler/sql-handler.ts';
import { decodeEnvelope } from '../../../../lambda/core/queue/envelope-codec.ts';
import { anOperatorOfADeployment } from '../../../support/cli/a-deployment.ts';
import { createTestSystem } from '../../../support/history/test-system.ts';
import { DEAD_LETTERS, EVENTS } from '../../../support/receiver.ts';
import { dlqOf, parked } from './a-dlq.ts';

let scene: Awaited<ReturnType<typeof anOperatorOfADeployment>>;
const { dlq, run } = dlqOf(() => scene);
beforeEach(async () => {
  scene = await anOperatorOfADeployment();
});

describe.each([['list'], ['redrive'], ['discard', '--reason', 'test', '--yes']])('dlq %s', (...command) => {
  it.each([
    ['--source', 'bazar', 'Unknown source'],
    ['--because', 'max-attempt', 'Valid reasons'],
  ])('rejects a misspelt %s', async (flag, value, message) => {
    dlq().put(parked('evt_1'));

    const { code, noted } = await run(...command, flag, value);

    expect([code, noted.at(-1), dlq().visible().length]).toEqual([1, expect.stringContaining(message), 1]);
  });

  it('accepts --limit, and accepts a --source that is no longer declared but still has messages', async () => {
    for (const id of ['evt_1', 'evt_2']) dlq().put(parked(id, { source: 'removed' }));

    expect((await run(...command, '--source', 'removed', '--limit', '1', '--json')).json()).toHaveLength(1);
  });
});

it.each([
  [true, 'a\\u009b\n\\u202eb\n'],
  [false, 'a\u009b\n\u202eb'],
])('dlq show --body escapes control characters only for a terminal (%s)', async (isOutputTerminal, expected) => {
  dlq().put(parked('evt_1', { body: { kind: 'inline', bytes: Buffer.from('a\u009b\n\u202eb') } }));
  const operator = scene.operate();
  Object.assign(operator.context.terminal, { isOutputTerminal });

  await operator.run('dlq', 'show', 'evt_1', '--body');

  expect(Buffer.concat(operator.written).toString()).toBe(expected);
});

it('an ambiguous event is redriven only with --process-ambiguous and a confirmation', async () => {
  dlq().put(parked('evt_1', { wait: { parked: { reason: 'ambiguous-id', lastError: undefined } } }));

  expect((await run('redrive', '--all', '--process-expired', '--yes')).code).toBe(2);
  expect((await run('redrive', '--all', '--process-ambiguous')).code).toBe(1);
  expect((await run('redrive', '--all', '--process-ambiguous', '--yes')).code).toBe(0);
  expect(scene.queues.events.sent.map(({ body }) => decodeEnvelope(body).wait.accepted)).toEqual([
    ['age', 'ambiguous-id'],
  ]);
});

it('a redriven event has its source as its fair-queue group', async () => {
  const h = await createTestSystem({ isOff: true });
  await h.deliver('e1', 'broken');

  await h.run('dlq redrive --all');

  expect(h.queues.messages(EVENTS)).toMatchObject([{ groupId: 'shop' }]);
});

it('an event whose SQL transaction may have committed is discarded only with --possibly-applied', async () => {
  const h = await createTestSystem({ isOff: true });
  await h.deliver('e1', 'broken');
  const [row] = await h.stage.items('inbox');
  await h.stage.put('inbox', { ...row, store: 'postgres', lastError: { name: POSSIBLY_APPLIED, message: '' } });

  expect((await h.run('dlq discard --all --reason test --yes')).notes).toContain('may have committed');
  expect(h.queues.messages(DEAD_LETTERS)).toHaveLength(1);
  const spare = h.queues.messages(DEAD_LETTERS)[0]?.body ?? '';
  await h.run('dlq discard --all --reason test --yes --possibly-applied');
  expect(h.queues.messages(DEAD_LETTERS)).toEqual([]);

  // The decision also covers a spare dead letter.
  h.queues.put(DEAD_LETTERS, spare);
  expect((await h.run('dlq discard --all --reason test --yes')).code).toBe(0);
});
