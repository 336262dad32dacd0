import { cpSync, globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { SQS } from '@aws-sdk/client-sqs';
import { expect, it, onTestFinished, vi } from 'vitest';
import { hours } from '../../lambda/core/time.ts';
import { parkedIn } from '../support/parked-in-emulator.ts';
import { type Contents, hashObjects, RECORDINGS, startOn } from './data-folder/queue-scenario.ts';

const releases = globSync('*/contents.json', { cwd: RECORDINGS }).map(dirname);

it.each(releases)('a --data folder written by %s keeps its messages, their delays and its objects', async (release) => {
  const { atMs, messages, objects }: Contents = JSON.parse(
    readFileSync(join(RECORDINGS, release, 'contents.json'), 'utf8'),
  );
  const folder = mkdtempSync(join(tmpdir(), 'oncehook-data-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  cpSync(join(RECORDINGS, release, 'data'), folder, { recursive: true });
  // The emulator's clock stands at the time of the recording. No message is due then, so no function, which would see
  // today's date, gets one.
  vi.useFakeTimers({ toFake: ['Date'], now: atMs });
  onTestFinished(() => void vi.useRealTimers());

  const aws = await startOn(folder);
  onTestFinished(aws.stop);
  // The keeper adopts the recorded dead letters without a command.
  const kept = async () => (await parkedIn(aws).deadLetters('events')).map(({ message }) => message.body);
  await expect.poll(kept).toEqual(messages['eventsDlq']?.map(({ Body }) => Body));
  await aws.mappings.pause();
  const sqs = new SQS({ endpoint: aws.endpoints.sqs, region: aws.region, credentials: { ...aws.credentials } });
  const receive = async (queue: string) =>
    (await sqs.receiveMessage({ QueueUrl: aws.queues[queue], MaxNumberOfMessages: 10 })).Messages ?? [];

  expect(await hashObjects(aws)).toMatchObject(objects);
  expect([await receive('events'), await receive('outbox')]).toEqual([[], []]);
  vi.advanceTimersByTime(hours(2));
  expect({ events: await receive('events'), outbox: await receive('outbox') }).toMatchObject({
    events: messages['events'],
    outbox: messages['outbox'],
  });
});
