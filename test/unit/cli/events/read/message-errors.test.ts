import { expect, it } from 'vitest';
import { createConsumeFunction } from '../../../../../lambda/entry/consume-function.ts';
import { onceConsumer } from '../../../../../lambda/oncehook.ts';
import { aMailer } from '../../../../support/history/a-mailer.ts';

it("events show prints the line and the causes of a consumer's error", async () => {
  const m = await aMailer();
  m.deployConsumer({
    onceConsumer,
    createConsumeFunction: (config, parts) => createConsumeFunction(config, { ...parts, mapStack: (stack) => stack }),
  });
  m.api.fail(() => new Error('not mailed', { cause: { statusCode: 403, message: 'unverified domain' } }));
  await m.payAs('cus_7', 'e1');
  await m.consume();

  const { printed } = await m.run('events show ledger e1');

  expect(printed.join('\n')).toMatch(
    /Error: not mailed\n +at .*message-errors\.test\.ts:\d+:\d+\n +caused by object: unverified domain\n/,
  );
});
