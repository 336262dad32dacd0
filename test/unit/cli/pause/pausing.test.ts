import { describe, expect, it } from 'vitest';
import { checkMappings } from '../../../../cli/doctor/checks.ts';
import { hours, seconds, toIso } from '../../../../lambda/core/time.ts';
import { anOutage } from '../../../support/history/an-outage.ts';

const PAUSE = 'pause --reason migration --by ada';

type Stack = Awaited<ReturnType<typeof anOutage>>;

const noteOf = async ({ deployment }: Stack) => (await deployment.worker()).readNote();
const findings = async (stack: Stack) =>
  checkMappings({ mappings: async () => ({ 'events queue': [{ State: stack.mapping.state }] }) }, await noteOf(stack));

describe('oncehook pause', () => {
  it("disables the event source mapping, lists the inline sources that keep running, and waits for the worker's timeout", async () => {
    const stack = await anOutage();
    const startedAt = stack.clock.now();

    const { code, notes, printed } = await stack.run(PAUSE);

    expect([code, stack.mapping.state]).toEqual([0, 'Disabled']);
    expect(stack.clock.now() - startedAt).toBeGreaterThan(seconds(140));
    expect(notes).toMatch(/inline sources.*: shop, .*inline, provider, secret\. Set `process: 'queued'`/);
    expect(notes).not.toMatch(/\bapp\b/);
    expect(printed).toEqual([expect.stringContaining('running no attempts')]);
  });

  it('with --no-wait does not report that the running attempts have ended', async () => {
    const stack = await anOutage();

    expect(await stack.json(`${PAUSE} --no-wait`)).toMatchObject([{ kind: 'paused', hasEnded: false }]);
  });

  it.each([true, false])('warns that a restart ends the pause only in the emulator (isLocal: %s)', async (isLocal) => {
    const stack = await anOutage();
    stack.deployment.isLocal = isLocal;

    expect((await stack.run(PAUSE)).notes.includes('Restarting the emulator ends the pause')).toBe(isLocal);
  });

  it('waits for a change that Lambda is still applying', async () => {
    const stack = await anOutage();
    stack.mapping.state = 'Updating';

    expect([(await stack.run(PAUSE)).code, stack.mapping.state]).toEqual([0, 'Disabled']);
  });

  it('updates the reason but keeps the start time when it is repeated', async () => {
    const stack = await anOutage();
    const at = toIso(stack.clock.now());
    await stack.run(PAUSE);

    await stack.run('pause --reason rollback --by bob');

    expect(await noteOf(stack)).toEqual({ by: 'bob', reason: 'rollback', at });
  });

  it('makes doctor warn who paused, why and since when, until resume is run', async () => {
    const stack = await anOutage();
    const at = toIso(stack.clock.now());

    await stack.run(PAUSE);
    const paused = await findings(stack);
    await stack.run('resume');

    expect(JSON.stringify(paused)).toMatch(new RegExp(`"warn".*paused by ada since ${at} \\(migration\\)`));
    expect([stack.mapping.state, await noteOf(stack)]).toEqual(['Enabled', undefined]);
    expect(JSON.stringify(await findings(stack))).toContain('"ok"');
  });

  it('makes doctor warn if a later deployment has restarted the worker', async () => {
    const stack = await anOutage();
    await stack.run(PAUSE);

    stack.mapping.state = 'Enabled';

    expect(JSON.stringify(await findings(stack))).toMatch(/"warn".*running, although it was paused by ada/);
  });

  it('is mentioned by events retry', async () => {
    const stack = await anOutage();
    await stack.fail(['e1']);
    await stack.run(PAUSE);

    expect((await stack.run('events retry --all --yes')).notes).toContain('The worker is paused');
  });

  it.each([
    ['applied if it succeeds', undefined, 'processed'],
    ['parked if it fails', new Error('still down'), 'parked'],
  ])(
    'that lasts longer than retryFor leaves the event one more attempt, in which it is %s',
    async (_, error, status) => {
      const stack = await anOutage();
      await stack.fail(['e1'], 'app', 'timed');
      stack.clock.advance(hours(30));
      stack.route.error = error;

      await stack.drain();

      expect([stack.route.calls.length, (await stack.row('e1')).status]).toEqual([2, status]);
    },
  );
});
