import { SQS } from '@aws-sdk/client-sqs';
import { expect, it } from 'vitest';
import { checkSchedule } from '../../../tools/verify-aws/checks/schedule.ts';
import { redact } from '../../../tools/verify-aws/redact.ts';
import { answering, manualWaits } from './fake-aws.ts';

/** @param applied How often the tick of each minute was applied. */
function check(fired: readonly string[], applied: Readonly<Record<string, number>>): Promise<string> {
  const messages = fired.map((time) => ({ Body: JSON.stringify({ time: `2027-01-15T${time}Z` }) }));
  const sqs = answering(new SQS({ region: 'eu-central-1' }), {
    ReceiveMessage: () => ({ Messages: messages.splice(0, 2) }),
    DeleteMessage: () => ({}),
  });
  const read = async (id: string) => ({ balance: applied[/T(\d\d:\d\d):00\.000Z$/.exec(id)?.[1] ?? ''] });
  return checkSchedule(sqs, { waits: manualWaits(), output: () => 'fired', read }, Date.parse('2027-01-15T10:45:00Z'));
}

it("passes for consecutive ticks, and the report has the rule's raw times", async () => {
  const detail = await check(['10:51:07', '10:50:41', '10:52:00'], { '10:50': 1, '10:51': 1, '10:52': 1 });

  expect(redact(detail)).toMatch(/^3 consecutive .*2027-01-15T10:50:41Z, 2027-01-15T10:51:07Z, 2027-01-15T10:52:00Z/);
});

it('expects no tick from the time of the deployment', async () => {
  expect(await check(['10:45:00', '10:50:00', '10:51:00'], { '10:50': 1, '10:51': 1 })).toMatch(/^2 consecutive/);
});

it('fails with the raw times if one is before its minute', async () => {
  const early = check(['10:50:00', '10:50:59', '10:52:00'], { '10:50': 1, '10:52': 1 });

  await expect(early).rejects.toThrow(/10:51:00.000Z was applied 0 times.*10:50:59Z/);
});

it('fails if a tick was applied twice', async () => {
  await expect(check(['10:50:00', '10:51:00'], { '10:50': 1, '10:51': 2 })).rejects.toThrow('applied 2 times');
});

it('fails if the rule does not fire', async () => {
  await expect(check([], {})).rejects.toThrow('has not fired');
});
