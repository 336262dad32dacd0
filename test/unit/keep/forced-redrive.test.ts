/** A forced redrive excludes a second one only if its message may have been sent. */
import { expect, it } from 'vitest';
import { CliError } from '../../../cli/base/cli-error.ts';
import { UserError } from '../../../lambda/core/user-error.ts';
import { Permanent } from '../../../lambda/oncehook.ts';
import { aKeeper } from '../../support/history/a-keeper.ts';

const FORCE = 'dlq redrive --id m1 --process-unconfirmed --yes';

/** Forces an unconfirmed message twice. The first send fails with `error`. */
async function retryAfter(error: Error) {
  const k = await aKeeper();
  k.api.fail(() => new Permanent('no such template'));
  await k.payAs('ann', 'm1').then(k.consume);
  const { id, body, attributes } = k.queues.messages(k.dlqs.outbox)[0] ?? expect.fail();
  k.queues.delete(k.dlqs.outbox, id);
  k.queues.put(k.dlqs.outbox, body, { ...attributes, reason: 'unconfirmed' });
  const outbox = await k.deployment.queue('outbox');
  const { send } = outbox;
  outbox.send = () => Promise.reject(error);
  expect((await k.run(FORCE)).code).not.toBe(0);
  outbox.send = send;

  const { printed } = await k.run(FORCE);
  return [k.inQueue('outbox').length, printed.join()];
}

it('is sent by a retry after SQS has denied the send', async () => {
  const denied = new CliError('not-granted', 'Access denied: sqs:SendMessage.');

  expect(await retryAfter(denied)).toEqual([1, expect.stringContaining('redriven (forced)')]);
});

it('is not sent again after a timeout, and the retry says that it may have been', async () => {
  const timeout = new UserError('SQS timed out.');

  expect(await retryAfter(timeout)).toEqual([0, expect.stringContaining('may have just forced it')]);
});

it('is sent by a retry after it was skipped for the redrive of another payload', async () => {
  const k = await aKeeper();
  k.api.fail(() => new Permanent('no such template'));
  await k.payAs('ann', 'm1').then(k.consume);
  const { attributes } = k.queues.messages(k.dlqs.outbox)[0] ?? expect.fail();
  k.queues.put(k.dlqs.outbox, '{"to":"other"}', { ...attributes, reason: 'unconfirmed' });
  const force = () => k.json('dlq redrive --because unconfirmed --process-unconfirmed --yes');
  await k.run('dlq redrive --because permanent');
  expect(await force()).toMatchObject([{ kind: 'again' }]);
  await k.consume();

  expect(await force()).toMatchObject([{ kind: 'redriven', forced: true }]);
});
