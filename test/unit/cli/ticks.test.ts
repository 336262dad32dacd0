import { describe, expect, it } from 'vitest';
import type { LocalState } from '../../../cli/base/local-state.ts';
import { anOperator } from '../../support/cli/an-operator.ts';
import { aClock, clockEvery } from '../../support/history/a-clock.ts';
import { EVENTS } from '../../support/receiver.ts';

const MIDNIGHT = '2026-12-01T00:00:00.000Z';

async function anEmulator() {
  const system = await aClock();
  async function send(...args: readonly string[]) {
    const operator = anOperator({
      clock: system.clock,
      loadSources: async () => clockEvery(60),
      readLocalState: () => ({}) as LocalState,
      readFile: async (path) => system.files.get(path) ?? Buffer.from(path),
      openDeployment: async () => system.deployment,
    });
    const code = await operator.run('send', 'clock', ...args);
    await system.workAll();
    return { code, text: [...operator.printed, ...operator.noted].join('\n') };
  }
  return { system, send };
}

describe('oncehook send for a schedule', () => {
  it('queues one tick with the current time and the given fields, however often it is repeated', async () => {
    const { system, send } = await anEmulator();

    const { code, text } = await send('--set', 'hours=240', '--times', '2');

    expect([code, await system.counts()]).toEqual([0, { [MIDNIGHT]: 1 }]);
    expect(text).toContain(MIDNIGHT);
    expect(JSON.parse((await system.run(`events show clock ${MIDNIGHT} --body`)).body)).toEqual({
      time: MIDNIGHT,
      hours: 240,
    });
  });

  it('sends the file of events export with its original time', async () => {
    const [origin, { system, send }] = [await aClock(), await anEmulator()];
    origin.fire(MIDNIGHT);
    await origin.workAll();
    const [path = ''] = (await origin.run(`events export clock ${MIDNIGHT}`)).printed;
    system.files.set(path, origin.files.get(path) ?? Buffer.alloc(0));
    system.clock.advance(5000);

    await send('--file', path);

    expect(await system.counts()).toEqual({ [MIDNIGHT]: 1 });
  });

  it('answers --url with a command whose message is applied once, even if it is sent twice', async () => {
    const { system, send } = await anEmulator();

    const { code, text } = await send('--url', 'https://example.com');
    const [, body = ''] = /aws sqs send-message --queue-url QUEUE_URL --message-body '(.*)'/.exec(text) ?? [];
    for (const _ of [1, 2]) {
      system.clock.advance(5000);
      system.queues.put(EVENTS, body);
    }
    await system.workAll();

    expect([code, await system.counts()]).toEqual([1, { [MIDNIGHT]: 1 }]);
  });

  it.each([
    [['--tamper'], 'only --file, --set, --times and --json apply'],
    [['paid'], 'its only type is tick'],
    [['--set', 'time=2026-12-01T06:00'], 'needs seconds and a zone'],
    [['--file', '[]'], 'must be a JSON object'],
  ])('refuses %j, and sends nothing', async (args, cause) => {
    const { system, send } = await anEmulator();

    expect(await send(...args)).toEqual({ code: 1, text: expect.stringContaining(cause) });
    expect(system.outcomes).toEqual([]);
  });
});

describe('the commands that meet a tick', () => {
  async function anAppliedTick() {
    const system = await aClock();
    system.fire(MIDNIGHT);
    await system.workAll();
    system.clock.advance(60_000);
    return system;
  }

  it('events replay runs it again', async () => {
    const system = await anAppliedTick();

    const { code } = await system.run(`events replay clock ${MIDNIGHT} --reason test --yes`);
    await system.workAll();

    expect([code, await system.counts()]).toEqual([0, { [MIDNIGHT]: 2 }]);
  });

  it('events repair runs its repair once', async () => {
    const system = await anAppliedTick();

    for (const _ of [1, 2]) {
      expect(await system.run(`events repair fix ${MIDNIGHT} --source clock --yes`)).toMatchObject({ code: 0 });
      await system.workAll();
    }

    expect(await system.counts('repaired')).toEqual({ [MIDNIGHT]: 1 });
  });

  it('stats has a row for its schedule', async () => {
    const { code, printed } = await (await anAppliedTick()).run('stats --source clock');

    expect([code, printed.join('\n')]).toEqual([0, expect.stringContaining('clock')]);
  });

  it('secret set refuses its schedule', async () => {
    const { code, notes } = await (await aClock()).run('secret set clock');

    expect([code, notes]).toEqual([1, expect.stringContaining('clock is a schedule, and needs no secret')]);
  });

  it('doctor asks for no secret', async () => {
    const findings = await (await aClock()).json('doctor --no-probes');

    expect(findings.filter(({ check }) => check.includes('clock'))).toMatchObject([{ verdict: 'ok' }]);
  });
});
