/** Follows the procedure under "Doctor reports body mismatches" for a Linear source that is already deployed. */
import { expect, it } from 'vitest';
import { hours } from '../../../lambda/core/time.ts';
import { defineSources, linear } from '../../../lambda/oncehook.ts';
import { sectionOf } from '../../support/docs/pages.ts';
import { runSample } from '../../support/docs/run-sample.ts';
import { T0 } from '../../support/manual-clock.ts';
import { senderOf } from '../../support/providers/sender-of.ts';
import { createReceiver } from '../../support/receiver.ts';

const PROCEDURE = sectionOf('docs/operations/troubleshooting.md', 'Doctor reports body mismatches');
const ADVICE = /^- For Linear.*/m.exec(PROCEDURE)?.[0] ?? '';
const quoted = (pattern: RegExp): string => pattern.exec(ADVICE)?.[1] ?? expect.fail(`no match for ${pattern}`);

const minutesBefore = (minutes: number): string => new Date(T0 - minutes * 60_000).toISOString();

it.each([
  ['Issue', 'remove', ['first', 'third', 'fourth']],
  ['Project', 'update', ['first', 'second', 'third', 'fourth']],
])('separates later %s.%s events, and accepts but does not apply a late retry', async (type, action, expected) => {
  const code = (/(?<=```ts\n).*?(?=```)/s.exec(PROCEDURE)?.[0] ?? '')
    .replace(/2099[^']*/, minutesBefore(25))
    .replace(/(?<=betterId = ).*/, `${quoted(/`betterId` is `(.*?)`/)};`)
    .replace(/(?<=createdAt = ).*/, `new Date(${quoted(/the time is `(.*?)`/)});`);
  const applied: string[] = [];
  const on = { [type]: async ({ body }: { body: unknown }) => void applied.push(Object(body).data.name) };
  const { secret, sign } = senderOf(linear());
  const sources = new Map(defineSources({ s: { provider: linear(), on } }));
  const h = await createReceiver(sources, { s: [secret] });
  const events = Object.entries({ first: 40, second: 30, third: 20, fourth: 10 }).map(([name, minutes]) => ({
    body: { action, type, createdAt: minutesBefore(minutes), data: { id: 'r-1', updatedAt: minutesBefore(40), name } },
  }));
  async function deliver(count: number): Promise<void> {
    for (const event of events.slice(0, count)) {
      expect((await h.send('s', await sign('', event))).statusCode).toBe(200);
      await h.workAll();
    }
  }
  await deliver(2);

  const options = { id: runSample(code).eventId, toleranceSeconds: Number(quoted(/`toleranceSeconds: (\d+)`/)) };
  for (const [name, source] of defineSources({ s: { provider: linear(), on, ...options } })) sources.set(name, source);
  await deliver(4);
  h.clock.advance(hours(7));
  await deliver(4);

  expect(applied).toEqual(expected);
});
