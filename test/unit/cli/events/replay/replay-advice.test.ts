import { readFileSync } from 'node:fs';
import { UpdateItemCommand, type UpdateItemCommandInput } from '@aws-sdk/client-dynamodb';
import { describe, expect, it } from 'vitest';
import { adviceFor } from '../../../../../lambda/core/event-warning.ts';
import { TABLES } from '../../../../support/config.ts';
import { sectionLinkedIn } from '../../../../support/docs/linked-advice.ts';
import { aBadRelease } from '../../../../support/history/a-bad-release.ts';
import { createTestSystem } from '../../../../support/history/test-system.ts';

describe('advice that mentions a replay says what it repeats', () => {
  it('for every warning', () => {
    const words = readFileSync('lambda/core/event-warning.ts', 'utf8').match(/(?<=^ {2}')[a-z-]+(?=':)/gm) ?? [];
    const advice = words.map(adviceFor).filter((text) => /replay/i.test(text));

    expect(advice.length).toBeGreaterThan(1);
    expect(advice.filter((text) => !/replay (would repeat|repeats|.+ applied AGAIN)/.test(text))).toEqual([]);
  });

  it('after a sequence is reset', async () => {
    const h = await createTestSystem();
    h.deployOrdered('changed');
    for (const version of [1, 2]) await h.deliver(`v${version}`, 'changed', { version });
    await h.run('events replay v1 --reason again --yes');
    await h.workAll();

    const reset = await h.run('sequence reset v1 --reason unit --yes');
    const replay = await h.run('events replay v1 --reason again');

    expect(reset.notes).toMatch(/applied before, at \S+\. A replay repeats those writes.*events replay/s);
    expect(replay.notes).toMatch(/applied before, at \S+\. A replay repeats those writes/);
  });

  it('for an ignored event that is too old to backfill', async () => {
    const h = await createTestSystem();
    await h.deliver('e1', 'new');
    h.deploy('new');
    await h.passDays(15);

    expect((await h.run('events backfill --yes')).notes).toContain('repeats its writes if it was ever applied');
  });
});

describe('a replay by release', () => {
  const REPLAY = 'events replay --source ledger --release bad --reason again';

  it.each([
    [['postgres', 'postgres'], true, false],
    [['forward', 'publish'], false, true],
    [['postgres', 'forward'], true, true],
  ])('of events in the stores %j warns about steps (%s) and new keys (%s)', async (stores, ofSteps, ofKeys) => {
    const h = await aBadRelease();
    for (const [n, S] of stores.entries())
      await update(h, `b${n + 1}`, {
        UpdateExpression: 'SET #store = :store',
        ExpressionAttributeNames: { '#store': 'store' },
        ExpressionAttributeValues: { ':store': { S } },
      });

    const { notes } = await h.run(REPLAY);

    expect([notes.includes('Steps keep'), notes.includes('new Idempotency-Key')]).toEqual([ofSteps, ofKeys]);
  });

  it('that matches nothing says so only if a replay did not record the release', async () => {
    const h = await aBadRelease();
    await h.run(`${REPLAY} --yes`);
    await h.workAll();
    expect((await h.run(REPLAY.replace('bad', 'other'))).notes).not.toContain('did not record the release');

    for (const id of ['b1', 'b2'])
      await update(h, id, {
        UpdateExpression: 'REMOVE #history[0].#release',
        ExpressionAttributeNames: { '#history': 'history', '#release': 'release' },
      });

    expect((await h.run(REPLAY)).notes).toContain('did not record the release');
  });
});

const update = (h: Awaited<ReturnType<typeof aBadRelease>>, id: string, change: Partial<UpdateItemCommandInput>) =>
  h.stage.client.send(
    new UpdateItemCommand({ ...change, TableName: TABLES.inbox, Key: { id: { S: `ledger#${id}` } } }),
  );

it('the refusal to replay a discarded event links to the steps for a provider that cannot resend', async () => {
  const h = await createTestSystem();
  await h.deliver('e1', 'broken');
  await h.run('dlq discard --id e1 --reason mistake --yes');

  const { code, notes } = await h.run('events replay e1 --reason again --yes');

  expect([code, sectionLinkedIn(notes)]).toEqual([1, expect.stringContaining('npx oncehook events export')]);
});
