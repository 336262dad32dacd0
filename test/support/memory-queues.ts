import type { SQSClient } from '@aws-sdk/client-sqs';
import type { Clock } from '../../lambda/core/ports.ts';
import { createSqs, messagesIn, receive, remove, toRecord } from '../model-check/sqs.ts';
import { change, EMPTY, type Message, type World } from '../model-check/state.ts';

/** In-memory SQS queues that use the test's clock and let the test intercept each request. */
export interface MemoryQueues {
  readonly client: Pick<SQSClient, 'send'>;
  /** Returns the messages in the queue at `url`. */
  messages(url: string): readonly Message[];
  /**
   * Receives the next visible message as a Lambda event record and hides it for `hideMs`. Returns `undefined` if there
   * is none.
   */
  receive(url: string, hideMs: number): { readonly messageId: string } | undefined;
  put(url: string, body: string): void;
  delete(url: string, messageId: string): void;
  /** Called before each request with the queue's URL. If it throws, the request fails with that error. */
  before: (url: string, command: string) => void;
  /** Selects the batch entries that the queue rejects. */
  refuses: (body: string) => boolean;
}

export function createMemoryQueues(clock: Pick<Clock, 'now'>): MemoryQueues {
  const world: World = { state: EMPTY };
  const sqs = createSqs(world);
  const run = (action: string, input: object): object => {
    change(world, { now: clock.now() });
    return sqs(action, input);
  };
  const send = async (command: { readonly input: Input }): Promise<object> => {
    const { input } = command;
    const { name } = command.constructor;
    made.before(input.QueueUrl, name);
    const refused = (input.Entries ?? []).filter(({ MessageBody: body }) => made.refuses(body));
    const taken = input.Entries?.filter((entry) => !refused.includes(entry));
    const response = run(name.slice(0, -'Command'.length), { ...input, Entries: taken });
    return { ...response, Failed: refused.map(({ Id }) => ({ Id, SenderFault: false })) };
  };
  const made: MemoryQueues = {
    client: { send: send as never },
    messages: (url) => messagesIn(world, url),
    put: (QueueUrl, MessageBody) => void run('SendMessage', { QueueUrl, MessageBody }),
    receive(url, hideMs) {
      change(world, { now: clock.now() });
      return receive(world, url, 1, hideMs).map(toRecord(url))[0];
    },
    delete: (url, messageId) => remove(world, url, [messageId]),
    before: () => {},
    refuses: () => false,
  };
  return made;
}

interface Input {
  readonly QueueUrl: string;
  readonly Entries?: readonly { readonly Id: string; readonly MessageBody: string }[];
}
