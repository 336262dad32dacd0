import { expect, it } from 'vitest';
import { createTestSystem } from '../../../support/history/test-system.ts';

it('inbox list --all reports the rows that it has read every five seconds, even if none matches', async () => {
  const h = await createTestSystem({ isOff: true });
  await h.deliver('e1');
  const inbox = await h.deployment.inbox();
  h.deployment.inbox = async () => ({
    ...inbox,
    async *scan() {
      for (let page = 0; page < 6; page += 1) {
        yield* inbox.scan();
        h.clock.advance(2500);
      }
    },
  });

  const { printed, notes } = await h.run('inbox list --all --status cleared --yes --json');

  expect([printed, notes.match(/so far: \d+/g)]).toEqual([[], ['so far: 3', 'so far: 5']]);
});
