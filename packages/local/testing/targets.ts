/** The buses and queues of a test receiver. They stand behind the SDK clients, so the deployed code checks the limits. */
import type { SendMessageRequest } from '@aws-sdk/client-sqs';
import type { Clock } from '../../../lambda/core/ports.ts';
import type { Targets } from '../../../lambda/core/publication.ts';
import { createBuses } from '../../../lambda/extensions/publish/adapters/buses.ts';
import { createTargets } from '../../../lambda/extensions/publish/adapters/targets.ts';
import type { TestPublished, TestReceiverOptions } from './api.ts';

export interface TestTargets {
  readonly targets: Targets;
  readonly published: readonly TestPublished[];
  /** Makes a target reject its next sends. */
  fail(target: string, times: number): void;
}

interface BusEntry extends Readonly<Record<'EventBusName' | 'Source' | 'DetailType' | 'Detail', string>> {
  readonly Resources: readonly [key: string, ...more: string[]];
}

const TENANT_RESOURCE = 'oncehook:tenant:';

export function createTestTargets(kinds: TestReceiverOptions['targets'] = {}, clock: Pick<Clock, 'now'>): TestTargets {
  const published: TestPublished[] = [];
  const failures = new Map<string, number>();

  function accept(copy: TestPublished): string {
    const left = failures.get(copy.target) ?? 0;
    if (left === 0) return String(published.push(copy));
    failures.set(copy.target, left - 1);
    throw Object.assign(new Error('failTarget made this send fail'), { name: 'InternalFailure', $fault: 'server' });
  }

  async function sendToBus({ input }: { readonly input: { readonly Entries?: readonly BusEntry[] } }): Promise<object> {
    const Entries = input.Entries?.map(
      ({ EventBusName: target, Source: source, DetailType: type, Detail: body, Resources }) => {
        const key = Resources[0].replace('oncehook:', '');
        const tenant = Resources.find((each) => each.startsWith(TENANT_RESOURCE))?.slice(TENANT_RESOURCE.length);
        return { EventId: accept({ target, key, source, ...(tenant !== undefined && { tenant }), type, body }) };
      },
    );
    return { Entries };
  }

  async function sendToQueue({ input }: { readonly input: SendMessageRequest }): Promise<object> {
    const { QueueUrl: url = '', MessageBody: body = '', MessageGroupId: group } = input;
    const text = (name: string): string => input.MessageAttributes?.[name]?.StringValue ?? '';
    const copy = {
      target: url.replace('.fifo', ''),
      key: text('id'),
      source: text('source'),
      ...(text('tenant') !== '' && { tenant: text('tenant') }),
      type: text('type'),
      body,
    };
    return { MessageId: accept(Object.defineProperty(copy, 'group', { value: group })) };
  }

  const config = Object.entries(kinds).map(([name, kind]) => [
    name,
    kind === 'bus' ? { bus: name } : { queue: kind === 'fifo' ? `${name}.fifo` : name },
  ]);
  return {
    targets: createTargets(
      Object.fromEntries(config),
      { send: sendToQueue as never },
      createBuses({ send: sendToBus as never }, clock),
      clock,
    ),
    published,
    fail: (target, times) => void failures.set(target, times),
  };
}
