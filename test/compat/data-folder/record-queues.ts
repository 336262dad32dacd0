/**
 * Records a `--data` folder with a waiting event, a delayed message, a dead letter and an S3 object:
 *
 *     node test/compat/data-folder/record-queues.ts RELEASE
 *
 * It runs the emulator of this checkout. The secrets in the folder are generated for the run.
 */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { LocalAws } from '../../../packages/local/emulator/local-aws.ts';
import { parkedIn } from '../../support/parked-in-emulator.ts';
import { type Contents, hashObjects, QUEUES, RECORDINGS, startOn } from './queue-scenario.ts';
import { deliver } from './scenario.ts';

const [release] = process.argv.slice(2);
assert(release !== undefined, 'Usage: record-queues.ts RELEASE');
const output = join(RECORDINGS, release);
assert(!existsSync(output), `${release} is already recorded.`);

/** Lists a queue from the server's memory, so that the list does not depend on the file, and receives nothing. */
async function inspect(
  { endpoints, queues, credentials }: LocalAws,
  queue: string,
): Promise<Contents['messages'][string]> {
  const headers = { authorization: `Credential=${credentials.accessKeyId}/` };
  const response = await fetch(`${endpoints.sqs}/_fauxqs/queues/${basename(queues[queue] ?? '')}`, { headers });
  const { ready, delayed, inflight } = JSON.parse(await response.text()).messages;
  return [...ready, ...delayed, ...inflight]
    .map((entry) => entry.message ?? entry)
    .map(({ messageId, body }) => ({ MessageId: messageId, Body: body }));
}

const aws = await startOn(join(output, 'data'));
try {
  await deliver(aws, 'waiting', 'ada', 1);
  await deliver(aws, 'parked', 'ada', 2);
  // The payload is too large for the history table, even when it is compressed.
  await deliver(aws, 'emitting', 'ada', 3, { filler: randomBytes(20_000).toString('base64') });
  const outcomes = (key: string) =>
    aws.logs.entries.filter((each) => each.functionKey === key && each.fields?.['outcome']);
  const kept = async () => (await parkedIn(aws).deadLetters('events')).map(({ message }) => message);
  const isKept = async () => (await kept()).length > 0 && (await inspect(aws, 'eventsDlq')).length === 0;
  while (outcomes('consume').length === 0 || !(await isKept())) await sleep(100);
  await aws.mappings.pause();

  const messages = Object.fromEntries(await Promise.all(QUEUES.map(async (name) => [name, await inspect(aws, name)])));
  // The keeper has moved the dead letter from its queue to S3.
  messages['eventsDlq'] = (await kept()).map(({ messageId, body }) => ({ MessageId: messageId, Body: body }));
  const contents: Contents = { atMs: Date.now(), messages, objects: await hashObjects(aws) };
  for (const list of Object.values(contents.messages)) assert.equal(list.length, 1);
  assert.notDeepEqual(contents.objects, {});
  writeFileSync(join(output, 'contents.json'), `${JSON.stringify(contents, null, 2)}\n`);
} finally {
  await aws.stop();
}
rmSync(join(output, 'data/.gitignore'));
