import { expect, it } from 'vitest';
import { describeFailure } from '../../../lambda/core/failure.ts';
import { aMailer } from '../../support/history/a-mailer.ts';

const failsToClose = (message: string) => ({ [Symbol.asyncDispose]: () => Promise.reject(new Error(message)) });

it("stores a handler's own error before those of the resources that then fail to close", async () => {
  const m = await aMailer();
  async function paid(): Promise<void> {
    await using _pool = failsToClose('the pool is busy');
    await using _file = failsToClose('the file is gone');
    throw new TypeError('no such plan');
  }
  m.release('bad', { on: { paid } });

  await m.pay('e1');

  expect(await m.stage.items('inbox')).toMatchObject([
    { lastError: { message: expect.stringMatching(/^TypeError: no such plan.*the file is gone.*the pool is busy$/) } },
  ]);
});

it('keeps the SQL parameters of both errors out of the message', () => {
  const failed = () => new Error('Failed query: select $1\nparams: private');

  const { message } = describeFailure(new SuppressedError(failed(), failed()), undefined);

  expect(message).toMatch(/^(?!.*private).*select.*select/s);
});
