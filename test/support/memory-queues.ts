import type { SQSClient } from '@aws-sdk/client-sqs';
import type { Clock } from '../../lambda/core/ports.ts';
import {
  isFifo,
  type Message,
  messagesIn,
  NO_MESSAGES,
  type RedrivePolicy,
  receivable,
  receive,
  remove,
  type SqsState,
  type SqsWorld,
  setTime,
} from './memory-sqs/queues.ts';
import { toAttributes, toRecord } from './memory-sqs/records.ts';
import { createSqs } from './memory-sqs/requests.ts';
import { trackRequest } from './pending-requests.ts';

/** A record of Lambda's SQS event. */
export interface SqsRecord {
  readonly messageId: string;
}

/** Every queue's messages, with their IDs, times and receive counts. */
export type SavedQueues = Pick<SqsState, 'queues' | 'named'>;

/** The in-memory SQS on the test's clock, with a client whose requests the test can intercept. */
export interface MemoryQueues {
  readonly client: Pick<SQSClient, 'send'>;
  /** Returns the messages in the queue at `url`. */
  messages(url: string): readonly Message[];
  /** Returns the messages that can be received now. */
  visible(url: string): readonly Message[];
  /**
   * Receives the next visible message as a Lambda event record and hides it for `hideMs`. Returns `undefined` if there
   * is none.
   */
  receive(url: string, hideMs: number): SqsRecord | undefined;
  /** Like `receive`, but for up to ten messages. Messages at the receive limit move to the DLQ instead. */
  receiveBatch(url: string, hideMs: number, policy: RedrivePolicy): readonly SqsRecord[];
  /** Adds a message and returns its ID. In a FIFO queue, it has a group of its own unless `groupId` is given. */
  put(url: string, body: string, attributes?: Message['attributes'], groupId?: string): string;
  delete(url: string, messageId: string): void;
  save(): SavedQueues;
  /** Replaces all messages. */
  restore(saved: SavedQueues): void;
  /** Called before each request with the queue's URL. If it throws, the request fails with that error. */
  before: (url: string, command: string) => void;
  /** Selects the batch entries that the queue rejects. */
  refuses: (body: string) => boolean;
}

interface Command {
  readonly input: { readonly QueueUrl: string };
}

export function createMemoryQueues(clock: Pick<Clock, 'now'>): MemoryQueues {
  const world: SqsWorld = { state: NO_MESSAGES };
  const sqs = createSqs(world, { refuses: (body) => made.refuses(body) });
  const current = (): SqsWorld => {
    setTime(world, clock.now());
    return world;
  };
  const run = (action: string, input: object): object => {
    setTime(world, clock.now());
    return sqs(action, input);
  };
  const send = async (command: Command): Promise<object> => {
    const { name } = command.constructor;
    made.before(command.input.QueueUrl, name);
    return run(name.slice(0, -'Command'.length), command.input);
  };
  const made: MemoryQueues = {
    client: { send: ((command: Command) => trackRequest(command.constructor.name, send(command))) as never },
    messages: (url) => messagesIn(world, url),
    visible: (url) => receivable(current(), url),
    put(url, body, attributes = {}, groupId) {
      const unique = `put-${world.state.named}`;
      run('SendMessage', {
        QueueUrl: url,
        MessageBody: body,
        MessageAttributes: toAttributes(attributes),
        MessageGroupId: groupId,
        ...(isFifo(url) && { MessageGroupId: groupId ?? unique, MessageDeduplicationId: unique }),
      });
      return messagesIn(world, url).at(-1)?.id ?? '';
    },
    receive: (url, hideMs) => receive(current(), url, 1, hideMs).map(toRecord(url))[0],
    receiveBatch: (url, hideMs, policy) => receive(current(), url, 10, hideMs, policy).map(toRecord(url)),
    delete: (url, messageId) => remove(world, url, [messageId]),
    save: () => ({ queues: world.state.queues, named: world.state.named }),
    restore(saved) {
      world.state = { ...world.state, ...saved };
    },
    before: () => {},
    refuses: () => false,
  };
  return made;
}
