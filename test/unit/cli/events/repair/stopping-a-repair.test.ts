import { describe, expect, it, vi } from 'vitest';
import { hours } from '../../../../../lambda/core/time.ts';
import type { Handler } from '../../../../../lambda/oncehook.ts';
import { aBadRelease, credit, TENFOLD } from '../../../../support/history/a-bad-release.ts';
import { EVENTS } from '../../../../support/receiver.ts';

const REPAIR = 'events repair tenfold --source ledger --release bad --yes';
const STOP = 'events repair tenfold --stop';
const RESUME = 'events repair tenfold --resume --yes';
const REPAIRS = 'repair:tenfold:ledger';
const UNREPAIRED = { before: 1, b1: 10, b2: 10, after: 1 };

const reasonsOf = (h: Awaited<ReturnType<typeof aBadRelease>>) => h.parked().map(({ parked }) => parked?.reason);

describe('events repair --stop', () => {
  it('parks the queued repairs, counts what stays, and leaves other traffic alone', async () => {
    const paid: Handler = async (event, work) => {
      await credit(-9)(event, work);
      work.emit('corrected', {});
    };
    const h = await aBadRelease({ process: 'queued', repairs: { tenfold: { paid } } });
    await h.workAll();
    await h.run(REPAIR);
    await h.work();

    const { code, printed, notes } = await h.run(STOP);
    await h.pay('later');
    await h.workAll();

    expect([code, printed]).toEqual([
      0,
      ['The repair tenfold is stopped.', '1 applied, with 1 outbox message; 0 running; 1 waiting; 0 parked.'],
    ]);
    expect(notes).toContain(`events park --messages --source ${REPAIRS}`);
    expect([await h.balances(), reasonsOf(h)]).toEqual([{ ...UNREPAIRED, b1: 1, later: 1 }, ['stopped']]);
    expect(await h.json(STOP)).toEqual([
      {
        kind: 'stopped',
        name: 'tenfold',
        applied: 1,
        messages: 1,
        running: 0,
        possiblyApplied: 0,
        waiting: 0,
        parked: 1,
      },
    ]);
  });

  it.each([
    ['its scheduled retry', 'events list'],
    ['events retry', 'events retry --all --yes'],
    ['a redrive with an override', 'dlq redrive --because operator --process-expired --yes'],
  ])('also stops %s', async (_name, line) => {
    const h = await aBadRelease({ repairs: { tenfold: { paid: () => Promise.reject(new Error('down')) } } });
    await h.run(REPAIR);
    await h.workAll();
    if (line.startsWith('dlq')) await h.run('events park --all --yes');
    h.release('next', TENFOLD);

    await h.run(STOP);
    await h.run(line);
    await h.workAll();
    h.clock.advance(hours(1));
    await h.workAll();

    expect([await h.balances(), new Set(reasonsOf(h)), h.queued()]).toEqual([UNREPAIRED, new Set(['stopped']), []]);
  });

  it('makes a redrive say that the repair is parked again, until it is resumed', async () => {
    const h = await aBadRelease();
    await h.run(REPAIR);
    await h.run(STOP);
    await h.workAll();

    const stopped = await h.run('dlq redrive --all');
    await h.workAll();
    await h.run(RESUME);
    const resumed = await h.run('dlq redrive --all');

    expect(stopped.notes).toContain('The repair tenfold is stopped, so the worker parks it again');
    expect([resumed.printed.length, resumed.notes.includes('is stopped')]).toEqual([2, false]);
  });

  it('counts an attempt that is running, which may still commit', async () => {
    let said = '';
    const paid: Handler = async (event, work) => {
      said = Object.values(await h.run(STOP)).join('\n');
      return credit(-9)(event, work);
    };
    const h = await aBadRelease({ repairs: { tenfold: { paid } } });
    await h.run(REPAIR);

    await h.workAll();

    expect(said).toMatch(/1 running; 1 waiting.*may still commit/s);
    expect([await h.balances(), reasonsOf(h)]).toEqual([{ ...UNREPAIRED, b1: 1 }, ['stopped']]);
  });

  it('takes no token of the rate limit', async () => {
    const h = await aBadRelease();
    h.release('paced', { ...TENFOLD, rateLimit: { perSecond: 1 / 3600 } });
    await h.run(REPAIR);

    await h.run(STOP);
    await h.pay('later');
    await h.workAll();

    expect([await h.balances(), reasonsOf(h)]).toEqual([{ ...UNREPAIRED, later: 1 }, ['stopped', 'stopped']]);
  });

  it('stops the whole repair if the line still has its filters, or if its code was removed', async () => {
    const h = await aBadRelease();
    await h.run(REPAIR);
    h.release('next');

    const { code, notes } = await h.run(`${REPAIR} --limit 1 --stop`);
    h.release('again', TENFOLD);
    await h.workAll();

    expect([code, notes, await h.balances()]).toEqual([0, expect.stringContaining('ignores'), UNREPAIRED]);
  });

  it('ends a run that is still queueing, and refuses another', async () => {
    const h = await aBadRelease();
    const operator = h.operate();
    const sleep = async (): Promise<void> => void (await h.run(STOP));
    Object.assign(operator.context, { clock: { ...h.clock, sleep } });

    const code = await operator.run(...`${REPAIR} --rate 1`.split(' '));
    const again = await h.run(REPAIR);

    expect([code, operator.printed, h.queues.messages(EVENTS).length]).toEqual([1, ['ledger b1  repair queued'], 1]);
    expect([again.code, again.notes]).toEqual([1, expect.stringMatching(/was stopped by .*repair tenfold --resume/)]);
  });

  it('is named by an interrupted run', async () => {
    const h = await aBadRelease();
    const operator = h.operate();
    const interruption = new AbortController();
    Object.assign(operator.context, {
      clock: { ...h.clock, sleep: async () => interruption.abort() },
      untilInterrupted: (work: (signal: AbortSignal) => unknown) => work(interruption.signal),
    });

    const code = await operator.run(...`${REPAIR} --rate 1`.split(' '));

    expect([code, operator.noted.slice(-2)]).toEqual([
      2,
      ['1 event queued.', expect.stringContaining('npx oncehook events repair tenfold --stop')],
    ]);
  });

  it.each([
    ['a misspelled name', 'events repair tenfol --stop', 'Known repairs: tenfold.'],
    ['--resume', `${STOP} --resume`, 'cannot be used with'],
  ])('changes nothing with %s', async (_name, line, message) => {
    const h = await aBadRelease();

    const { code, notes } = await h.run(line);

    expect([code, notes, await h.stage.items('sequences')]).toEqual([1, expect.stringContaining(message), []]);
  });

  it('is no outage for doctor', async () => {
    const h = await aBadRelease();
    h.release('bad');
    await h.pay('b3', 'b4', 'b5');
    h.release('fixed', TENFOLD);
    await h.run(REPAIR);
    await h.run(STOP);
    await h.workAll();

    const findings = (await h.json('doctor --no-probes')).filter(({ check }) => String(check).includes(REPAIRS));

    expect(findings).toEqual([expect.objectContaining({ verdict: 'warn' })]);
    expect(JSON.stringify(findings)).toContain('5 repairs parked as stopped');
    await h.run(`dlq discard --source ${REPAIRS} --because stopped --reason wrong --yes`);
    expect(JSON.stringify(await h.json('doctor --no-probes'))).not.toContain(REPAIRS);
  });
});

describe('events repair --resume', () => {
  it('shows how many still wait, and changes nothing without confirmation', async () => {
    const h = await aBadRelease();
    await h.run(REPAIR);
    await h.run(STOP);

    const { code, notes } = await h.run('events repair tenfold --resume');
    await h.workAll();

    expect([code, notes, await h.balances()]).toEqual([1, expect.stringContaining('2 waiting'), UNREPAIRED]);
  });

  it('lets the waiting repairs run, and prints the command that redrives the stopped ones', async () => {
    const h = await aBadRelease();
    await h.run(REPAIR);
    await h.run(STOP);
    await h.work();

    const { code, notes } = await h.run(RESUME);
    await h.workAll();
    const waited = await h.balances();
    const repeated = await h.run(REPAIR);
    const redrive = /npx oncehook (dlq redrive.*)/.exec(notes)?.[1];
    await h.run(`${redrive} --yes`);
    await h.workAll();

    expect([code, waited, repeated.code]).toEqual([0, { ...UNREPAIRED, b2: 1 }, 2]);
    expect(repeated.notes).toContain(redrive);
    expect(await h.balances()).toEqual({ ...UNREPAIRED, b1: 1, b2: 1 });
  });

  it.each([
    [0, 'Resume the repair tenfold? [y/N] ', 'The repair tenfold is resumed. No repair is waiting.'],
    [
      1,
      'Resume the repair tenfold, and run 1 waiting repair? [y/N] ',
      'The repair tenfold is resumed. 1 waiting repair will run.',
    ],
    [
      2,
      'Resume the repair tenfold, and run 2 waiting repairs? [y/N] ',
      'The repair tenfold is resumed. 2 waiting repairs will run.',
    ],
  ])('asks and reports what will run if %d wait', async (waiting, question, result) => {
    const h = await aBadRelease();
    await h.run(REPAIR);
    await h.run(STOP);
    for (let left = 2; left > waiting; left -= 1) await h.work();
    const operator = h.operate();
    const ask = vi.fn(async () => 'y');
    Object.assign(operator.context.terminal, { isInteractive: true, ask });

    await operator.run('events', 'repair', 'tenfold', '--resume');

    expect([ask.mock.calls, operator.printed]).toEqual([[[question]], [result]]);
  });

  it('refuses filters, because it resumes the whole repair', async () => {
    const h = await aBadRelease();
    await h.run(STOP);

    expect([(await h.run(`${REPAIR} --resume`)).code, (await h.run(REPAIR)).code]).toEqual([1, 1]);
  });
});
