import { expect, it } from 'vitest';
import { describeStatus } from '../../../../cli/console/web/describe-status.ts';
import type { Publication, PublishResult } from '../../../../lambda/core/publication.ts';
import { hours } from '../../../../lambda/core/time.ts';
import { defineSources, type EventEntry, hmac, publish } from '../../../../lambda/oncehook.ts';
import { SHOP } from '../../../support/flows/a-receiver.ts';
import { createTestSystem } from '../../../support/history/test-system.ts';

const FAILED: PublishResult = { kind: 'failed', reason: 'down' };

/** The receiver, worker and CLI. The target gives the `results` in turn, and then accepts. */
async function aDeployment(results: PublishResult[] = [], options = {}, paid: EventEntry<unknown> = publish('orders')) {
  const sent: Publication[] = [];
  const targets = {
    checkBus: async () => undefined,
    async send(_target: string, publication: Publication): Promise<PublishResult> {
      sent.push(publication);
      return results.shift() ?? { kind: 'accepted', id: 'm1' };
    },
  };
  const h = await createTestSystem({
    ...options,
    targets,
    sources: defineSources({ shop: { provider: hmac(SHOP), on: { paid } } }),
  });
  const operate = async (line: string) => {
    const { code, notes } = await h.run(`${line} --yes`);
    expect(code, notes).toBe(0);
    await h.workAll();
    return notes;
  };
  return { ...h, sent, operate };
}

it('publishing to one target without history takes three DynamoDB requests', async () => {
  const h = await aDeployment([], { isOff: true });
  const before = h.stage.calls.length;

  await h.deliver('e1');

  expect([h.sent.length, h.stage.calls.length - before]).toEqual([1, 3]);
});

it('the result and the page of a published event name the guarantee', async () => {
  const h = await aDeployment([], { effects: true });

  await h.deliver('e1');

  const [shown] = await h.json('events show shop e1');
  expect(shown.result).toEqual({ guarantee: 'at-least-once', key: h.sent[0]?.key, targets: ['orders'] });
  expect((await h.run('events show shop e1')).printed.join('\n')).toMatch(/guarantee +Published at least once/);
  expect(describeStatus({ ...shown, result: JSON.stringify(shown.result) })).toMatch(/^Published at least once/);
  expect((await h.run('events show shop e1 --effects')).printed.join('\n')).toContain(
    'because the event was published',
  );
});

it('only a replay changes the key, and the commands say so', async () => {
  const h = await aDeployment([FAILED]);

  await h.deliver('e1');
  const cleared = await h.operate('inbox clear shop e1 --reason test');
  await h.deliver('e1');
  const replayed = await h.operate('events replay shop e1 --reason again');

  const keys = h.sent.map(({ key }) => key);
  expect(keys.map((key) => keys.indexOf(key))).toEqual([0, 0, 2]);
  expect(cleared).toContain('Every target gets it with the same key');
  expect(replayed).toContain('Every target gets it again with a new key');
});

it('an unfinished event is parked until it is cleared if a handler replaces publish, because a target may have it', async () => {
  const h = await aDeployment([FAILED]);
  await h.deliver('e1');

  h.deploy('paid');
  h.clock.advance(hours(1));
  await h.workAll();

  expect(h.parked()).toMatchObject([{ parked: { reason: 'possibly-applied' } }]);
  expect(await h.effects()).toBe(0);

  await h.operate('inbox clear shop e1 --reason checked');
  for (let round = 0; round < 2; round += 1) await h.operate('dlq redrive --all');

  expect([await h.effects(), h.sent.length]).toEqual([1, 1]);
});

it.each([
  ['unanswered', 1],
  ['failed', 2],
] as const)('with order, a newer event after a send that was %s makes %i sends in total', async (kind, sends) => {
  const order = { resource: () => 'r1', sequence: ({ id }: { id: string }) => id };
  const h = await aDeployment([{ kind, reason: 'down' }], {}, { handle: publish('orders'), order });

  await h.deliver('1');
  await h.deliver('2');

  expect(h.sent).toHaveLength(sends);
});

it('a function that resumes after its lease sends nothing', async () => {
  const body = () => h.clock.advance(20_000) ?? {};
  const h = await aDeployment([], {}, publish('orders', { body }));

  await h.deliver('e1');

  expect(h.sent).toEqual([]);
});

it("an earlier handler's step with a target's name does not count as a send", async () => {
  const h = await aDeployment([], {}, async (_event, work) => {
    await work.step('orders', async () => 'done');
    throw new Error('down');
  });
  await h.deliver('e1');

  const deployed = defineSources({ shop: { provider: hmac(SHOP), on: { paid: publish('orders') } } });
  for (const [name, source] of deployed) Object(await h.deployment.sources()).set(name, source);
  h.clock.advance(hours(1));
  await h.workAll();

  expect(h.sent).toHaveLength(1);
});
