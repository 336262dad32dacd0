import type { Envelope } from '../../lambda/core/queue/envelope.ts';
import { encodeEnvelope } from '../../lambda/core/queue/envelope-codec.ts';
import { epochMs } from '../../lambda/core/time.ts';
import { covers, grantsOf } from '../../packages/local/gateway/iam/grants.ts';
import { parkedIn } from '../support/parked-in-emulator.ts';
import { aws, deliver, hub, ofShop, operatorPolicy, owe, owedAttributes, put } from './operator-fixture.ts';

interface Command {
  readonly args: readonly string[];
  readonly stdin?: string;
  /**
   * The expected exit code when all permissions are granted.
   *
   * @default 0
   */
  readonly code?: number;
}

export const aSecret = (n: number): string => `whsec_${Buffer.alloc(24, n).toString('base64')}`;

/** One invocation of each command, read-only commands first. The round number `n` keeps each round's data separate. */
export const commands = (n: number): readonly Command[] => [
  { args: ['inbox', 'show', 'shop', `msg_done_${n}`] },
  { args: ['inbox', 'list'] },
  { args: ['inbox', 'list', '--all', '--yes'] },
  { args: ['outbox', 'pending'] },
  { args: ['dlq', 'list'] },
  { args: ['dlq', 'list', '--queue', 'outbox'] },
  { args: ['dlq', 'show', `msg_gone_${n}`, '--body'], code: 1 },
  { args: ['stats', '--last', '1h'] },
  { args: ['secret', 'show', 'counted'] },
  { args: ['doctor', '--no-probes'] },
  { args: ['reconcile', 'hub', '--endpoint', 'repos/octo/shop/hooks/42', '--api-url', hub.url], code: 2 },
  { args: ['inbox', 'clear', 'shop', `msg_done_${n}`, '--reason', 'a test', '--yes'] },
  { args: ['sequence', 'reset', 'shop', `msg_moved_${n}_1`, '--reason', 'a test', '--yes'] },
  { args: ['outbox', 'redrive', '--id', `shop#msg_stuck_${n}#1`] },
  { args: ['dlq', 'discard', '--id', `msg_drop_${n}`, '--reason', 'a test', '--yes'] },
  { args: ['dlq', 'discard', '--queue', 'outbox', '--id', `shop#msg_drop_${n}#2`, '--reason', 'a test', '--yes'] },
  { args: ['dlq', 'redrive', '--id', `msg_dead_${n}`] },
  { args: ['dlq', 'redrive', '--queue', 'outbox', '--id', `shop#msg_dead_${n}#2`] },
  { args: ['pause', '--reason', 'a test', '--no-wait'] },
  { args: ['resume'] },
  { args: ['pause', '--topic', 'receipt.requested', '--reason', 'a test', '--no-wait'] },
  { args: ['resume', '--topic', 'receipt.requested'] },
  { args: ['secret', 'add', 'counted'], stdin: aSecret(n) },
  { args: ['secret', 'drop', 'counted', '--index', '1', '--yes'] },
];

/** Creates the events and messages that the commands of round `n` operate on. */
export async function prepare(n: number): Promise<void> {
  const envelope = (name: string, changes: Partial<Envelope> = {}): string =>
    encodeEnvelope({
      source: 'shop',
      eventId: `msg_${name}_${n}`,
      types: ['paid'],
      receivedAt: epochMs(Date.now()),
      headers: {},
      body: { kind: 'inline', bytes: Buffer.from('{"data":{}}') },
      wait: { parked: { reason: 'permanent', lastError: undefined } },
      ...changes,
    });
  await deliver('shop', ofShop(`msg_done_${n}`, 'paid'));
  for (const sequence of [2, 1]) {
    await deliver('shop', ofShop(`msg_moved_${n}_${sequence}`, 'moved', { shelf: `reset-${n}`, sequence }));
  }
  await owe(`shop#msg_stuck_${n}#1`, { state: 'stuck', attempts: 20 });
  for (const name of ['drop', 'dead']) {
    const body = await parkedIn(aws).objects.put(`shop/${name}_${n}`, Buffer.from(`{"data":{"n":"${name}${n}"}}`));
    await put(aws.queues['eventsDlq'], envelope(name, { body: { kind: 'stored', ...body } }));
    // A redrive of the event emits the first message, with another payload.
    await put(aws.queues['outboxDlq'], '{"account":"ada"}', owedAttributes(`shop#msg_${name}_${n}#2`));
  }
  await put(
    aws.queues['eventsDlq'],
    envelope('gone', { body: { kind: 'stored', bucket: aws.buckets['bodies'] ?? '', key: `gone_${n}` } }),
  );
}

/** The operator policy with one statement per grant, minus the grants that `isLeftOut` selects. */
export const policyWithout = (isLeftOut: (grant: Grant) => boolean): Readonly<Record<string, unknown>> => ({
  Version: '2012-10-17',
  Statement: grants()
    .filter((grant) => !isLeftOut(grant))
    .map(({ action, resource }) => ({ Effect: 'Allow', Action: action, Resource: resource })),
});

export type Grant = ReturnType<typeof grants>[number];

export const grants = () =>
  grantsOf({
    functionKey: 'operator',
    functionName: '',
    roleName: '',
    logGroup: '',
    policies: [{ name: 'operator', document: operatorPolicy() }],
  });

export const isCovered = (grant: Grant, deed: { readonly action: string; readonly resource: string }): boolean =>
  covers(grant, { functionKey: 'operator', ...deed });
