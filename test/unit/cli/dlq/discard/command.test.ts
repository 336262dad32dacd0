import { beforeEach, describe, expect, it } from 'vitest';
import { UserError } from '../../../../../lambda/core/user-error.ts';
import { anOperatorOfADeployment } from '../../../../support/cli/a-deployment.ts';
import { dlqOf, parked } from '../a-dlq.ts';

let scene: Awaited<ReturnType<typeof anOperatorOfADeployment>>;
beforeEach(async () => {
  scene = await anOperatorOfADeployment();
});
const { dlq, run } = dlqOf(() => scene);

describe('dlq discard', () => {
  it('deletes the previewed messages, but not one that arrives during the confirmation', async () => {
    dlq().put(parked('evt_1'));
    const terminal = aPerson('yes', () => void dlq().put(parked('evt_2')));
    const operator = scene.operate({ terminal });

    const code = await operator.run('dlq', 'discard', '--all', '--reason', 'test data');

    expect([code, terminal.printed]).toEqual([0, ['bazaar evt_1  discarded by robin: test data']]);
    expect(dlq().visible()).toEqual(['message-2']);
  });

  it("warns that a discarded batch's invalid entries will not be parked again", async () => {
    dlq().put(parked('body_ab_all', { types: ['delivery'], itemIndex: 'all' }));

    const { noted } = await run('discard', '--all', '--yes', '--reason', 'test data');

    expect(noted.at(-1)).toContain('not parked again');
  });

  it('deletes nothing and releases the messages if the operator declines', async () => {
    dlq().put(parked('evt_1'));
    const operator = scene.operate({ typed: 'n' });

    const code = await operator.run('dlq', 'discard', '--id', 'evt_1', '--reason', 'test data');

    expect([code, operator.asked]).toEqual([1, ['Permanently delete this message? [y/N] ']]);
    expect(operator.noted.join()).not.toContain('private');
    expect(dlq().visible()).toEqual(['message-1']);
  });

  it('reports how many messages it deleted when a deletion fails', async () => {
    for (let n = 0; n < 3; n += 1) dlq().put(parked(`evt_${n}`));
    let removes = 0;
    dlq().before = (action) => {
      if (action === 'remove') removes += 1;
      if (removes === 2) throw new UserError('SQS could not do DeleteMessage: ServiceUnavailable');
    };

    const { code, noted } = await run('discard', '--all', '--reason', 'test data', '--yes');

    expect([code, noted.at(-1)]).toEqual([
      1,
      'oncehook: 1 of 3 discarded, and bazaar#evt_1 may still be in the DLQ: SQS could not do DeleteMessage: ServiceUnavailable',
    ]);
    expect(dlq().visible()).toEqual(['message-2', 'message-3']);
  });

  it('reports progress every 100 messages, and stops between messages on Ctrl-C', async () => {
    for (let n = 0; n < 102; n += 1) dlq().put(parked(`evt_${n}`));
    const operator = scene.operate();
    dlq().before = () => {
      if (operator.printed.length === 100) operator.interruption.abort();
    };

    const code = await operator.run('dlq', 'discard', '--all', '--reason', 'test data', '--yes');

    expect([code, ...operator.noted.slice(operator.noted.indexOf('100 of 102')).slice(0, 3)]).toEqual([
      2,
      '100 of 102',
      'Interrupted. Run the command again to continue.',
      '101 discarded',
    ]);
    expect(dlq().visible()).toEqual(['message-102']);
  });

  it('deletes nothing if it is interrupted before the confirmation', async () => {
    dlq().put(parked('evt_1'));
    const operator = scene.operate();
    operator.interruption.abort();

    const code = await operator.run('dlq', 'discard', '--id', 'evt_1', '--reason', 'test data', '--yes');

    expect([code, operator.noted.at(-1)]).toEqual([1, 'oncehook: Interrupted. Nothing was deleted.']);
    expect(dlq().visible()).toEqual(['message-1']);
  });

  it('fails without a reason', async () => {
    dlq().put(parked('evt_1'));

    expect((await run('discard', '--all', '--yes')).code).toBe(1);
    expect((await run('discard', '--all', '--yes', '--reason', ' ')).code).toBe(1);
    expect(dlq().visible()).toEqual(['message-1']);
  });

  it('deletes an unreadable message by its message ID, and reports it in JSON', async () => {
    dlq().put('no envelope');

    const { code, json } = await run('discard', '--id', 'message-1', '--reason', 'broken', '--yes', '--json');

    expect([code, dlq().stored]).toEqual([0, []]);
    expect(json()).toEqual([
      expect.objectContaining({
        kind: 'unreadable',
        messageId: 'message-1',
        discarded: { by: 'robin', reason: 'broken' },
      }),
    ]);
  });
});

/** A terminal that runs `before` when it is prompted, and then replies with `answer`. */
function aPerson(answer: string, before: () => void) {
  const printed: string[] = [];
  return {
    printed,
    print: (line: string) => void printed.push(line),
    note: () => {},
    write: async () => {},
    isInteractive: true,
    readInput: async () => Buffer.alloc(0),
    askHidden: async () => '',
    async ask() {
      before();
      return answer;
    },
  };
}
