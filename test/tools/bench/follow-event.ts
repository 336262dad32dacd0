/** Follows one event through each function, from its delivery to the last call of its chain of three messages. */
import { createHmac, randomUUID } from 'node:crypto';
import { toApiEvent } from '../../support/api-event.ts';
import { TABLES } from '../../support/config.ts';
import type { AwsStub } from './aws-stub.ts';
import { SECRET } from './events.ts';
import { invoicePaid } from './invoice.ts';
import type { RunResult, Side } from './side.ts';

/** The instances that an event passes. `inline` and `queued` are two instances of the receive function. */
export const INSTANCES = ['inline', 'queued', 'work', 'dispatch', 'consume'] as const;
export type Instance = (typeof INSTANCES)[number];

function push(): object {
  const commits = Array.from({ length: 20 }, () => ({ id: randomUUID(), message: 'Fix the build. '.repeat(15) }));
  const body = JSON.stringify({ ref: 'refs/heads/main', commits });
  const signature = `sha256=${createHmac('sha256', SECRET).update(body).digest('hex')}`;
  const headers = { 'x-github-event': 'push', 'x-github-delivery': randomUUID(), 'x-hub-signature-256': signature };
  return toApiEvent('github', { body, headers: { 'content-type': 'application/json', ...headers } });
}

type Write = { readonly Put?: { readonly TableName: string; readonly Item: object } };

/** The stream's records for the outbox rows that were committed since the last call. */
const takeStream = (aws: AwsStub): readonly object[] =>
  aws
    .takeSent()
    .flatMap(({ input }) => (input['TransactItems'] ?? []) as readonly Write[])
    .flatMap(({ Put }) => (Put?.TableName === TABLES.outbox ? { dynamodb: { NewImage: Put.Item } } : []));

/** @throws Error unless there is one record, because a retry or a park would distort the measurement. */
function only(Records: readonly object[]): readonly object[] {
  if (Records.length !== 1) throw new Error(`expected one record, and got ${Records.length}`);
  return [{ Records }];
}

/** @returns Each instance's first run, and the time from the event's commit to the arrival of the first and third call. */
export async function followEvent(sides: Readonly<Record<Instance, Side>>, aws: AwsStub) {
  const inline = await sides.inline.run([invoicePaid()]);
  only(takeStream(aws));
  const queued = await sides.queued.run([push()]);
  const work = await sides.work.run(only(aws.takeMessages()));

  const committedAt = performance.now();
  const passMessage = async () => ({
    dispatch: await sides.dispatch.run(only(takeStream(aws))),
    consume: await sides.consume.run(only(aws.takeMessages())),
  });
  const { dispatch, consume } = await passMessage();
  await passMessage();
  await passMessage();
  const [callMs, , thirdCallMs] = aws.takeCalls().map((calledAt) => calledAt - committedAt);
  if (callMs === undefined || thirdCallMs === undefined) throw new Error('the consumer did not make three calls');
  const runs: Readonly<Record<Instance, RunResult>> = { inline, queued, work, dispatch, consume };
  return { runs, callMs, thirdCallMs };
}
