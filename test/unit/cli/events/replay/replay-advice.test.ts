import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { adviceFor } from '../../../../../lambda/core/event-warning.ts';
import { aHistory } from '../../../history/a-history.ts';

describe('advice that mentions a replay says what it repeats', () => {
  it('for every warning', () => {
    const words = readFileSync('lambda/core/event-warning.ts', 'utf8').match(/(?<=^ {2}')[a-z-]+(?=':)/gm) ?? [];
    const advice = words.map(adviceFor).filter((text) => /replay/i.test(text));

    expect(advice.length).toBeGreaterThan(1);
    expect(advice.filter((text) => !/replay (would repeat|repeats)/.test(text))).toEqual([]);
  });

  it('after a sequence is reset', async () => {
    const h = await aHistory();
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
    const h = await aHistory();
    await h.deliver('e1', 'new');
    h.deploy('new');
    await h.passDays(15);

    expect((await h.run('events backfill --yes')).notes).toContain('repeats its writes if it was ever applied');
  });
});
