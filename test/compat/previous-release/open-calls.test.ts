/** A refusal of a step with `oneRequest` does not move the deadline of a call that the previous release has stored. */
import { expect, it } from 'vitest';
import { hours, type Work } from '../../../lambda/oncehook.ts';
import { SHOP } from '../../support/flows/a-receiver.ts';
import { twoReleases } from '../../support/releases/two-releases.ts';

it.each([
  ['events', 23, 0],
  ['events', 24, 2],
  ['outbox', 23, 0],
  ['outbox', 24, 2],
])('an open call in the queue %s keeps its deadline through refusals until hour %i', async (queue, hour, exitCode) => {
  let error: object | undefined = { name: 'TimeoutError' };
  const pay = async (_key: string) => error && Promise.reject(Object.assign(new Error('failed'), error));
  const run = (work: Pick<Work, 'step'>) => work.step('pay', pay, { oneRequest: true });
  const retryFor = hours(20);
  const s = await twoReleases({
    sources: ({ defineSources, hmac }) =>
      defineSources({
        ledger: {
          provider: hmac(SHOP),
          retryFor,
          on: { paid: async (_event, work) => (queue === 'events' ? run(work) : work.emit('paid', {})) },
        },
      }),
    consumer: ({ onceConsumer }) => onceConsumer((_message, work) => run(work), { retryFor }),
  });
  await s.previous.deliver('ledger', { id: 'e1', type: 'paid' });
  await s.previous.consume();
  error = { status: 401 };
  await s.current.pass(hours(hour));
  error = undefined;

  const code = await s.current.run(`dlq redrive --all --yes --queue ${queue}`);
  await s.current.pass(hours(0.1));

  expect([code, (await s.json(`dlq list --queue ${queue}`)).length]).toEqual([exitCode, exitCode === 0 ? 0 : 1]);
});
