/**
 * The queues of the in-memory SQS. Their state is immutable, so that the model checker can save and restore it. A queue
 * is a FIFO queue if its URL ends with `.fifo`. `requests.ts` implements the API on top of these functions.
 */

/** A message in a queue. Times are epoch milliseconds. */
export interface Message {
  readonly id: string;
  readonly body: string;
  readonly attributes: Readonly<Record<string, string>>;
  readonly groupId: string | undefined;
  readonly deduplicationId: string | undefined;
  readonly sentAt: number;
  readonly firstReceivedAt: number | undefined;
  readonly lastReceivedAt: number | undefined;
  readonly visibleAt: number;
  readonly receives: number;
}

/** The parts of a message that its sender chooses. */
export type MessageContent = Pick<Message, 'body' | 'attributes' | 'groupId' | 'deduplicationId'>;

export interface SqsState {
  /** Epoch milliseconds, by the clock of AWS. */
  readonly now: number;
  /** Each queue's messages in the order sent, by queue URL. */
  readonly queues: Readonly<Record<string, readonly Message[]>>;
  /** When each FIFO queue accepted each deduplication ID. */
  readonly deduplicationIds: ReadonlyMap<string, number>;
  /** The counter that numbers messages. */
  readonly named: number;
}

/** A mutable reference to the current state. Any other fields of the state are preserved. */
export interface SqsWorld {
  state: SqsState;
}

export const NO_MESSAGES: SqsState = { now: 0, queues: {}, deduplicationIds: new Map(), named: 0 };

/**
 * How long a FIFO queue remembers a deduplication ID.
 *
 * @see https://docs.aws.amazon.com/AWSSimpleQueueService/latest/APIReference/API_SendMessage.html
 */
const DEDUPLICATION_MS = 300_000;

export const isFifo = (url: string): boolean => url.endsWith('.fifo');

export const messagesIn = (world: SqsWorld, url: string): readonly Message[] => world.state.queues[url] ?? [];

function change(world: SqsWorld, changes: Partial<SqsState>): void {
  world.state = { ...world.state, ...changes };
}

export const setTime = (world: SqsWorld, now: number): void => change(world, { now });

function replace(world: SqsWorld, url: string, messages: readonly Message[]): void {
  change(world, { queues: { ...world.state.queues, [url]: messages } });
}

/** Adds a message, unless the queue still remembers its deduplication ID. */
export function put(world: SqsWorld, url: string, content: MessageContent, delayMs: number): void {
  const { now, named, deduplicationIds } = world.state;
  if (content.deduplicationId !== undefined) {
    const name = `${url} ${content.deduplicationId}`;
    if ((deduplicationIds.get(name) ?? Number.NEGATIVE_INFINITY) > now - DEDUPLICATION_MS) return;
    change(world, { deduplicationIds: new Map(deduplicationIds).set(name, now) });
  }
  const times = { sentAt: now, firstReceivedAt: undefined, lastReceivedAt: undefined, visibleAt: now + delayMs };
  change(world, { named: named + 1 });
  replace(world, url, [...messagesIn(world, url), { id: `message-${named + 1}`, ...content, ...times, receives: 0 }]);
}

/**
 * Returns a function that tells when a message of the queue can be received. In a FIFO queue, a message in flight
 * blocks its whole group.
 *
 * @see https://docs.aws.amazon.com/AWSSimpleQueueService/latest/SQSDeveloperGuide/FIFO-queues-understanding-logic.html
 */
function receivableAt(world: SqsWorld, url: string): (message: Message) => number {
  if (!isFifo(url)) return ({ visibleAt }) => visibleAt;
  const groups = new Map<string | undefined, number>();
  for (const { groupId, visibleAt } of messagesIn(world, url)) {
    groups.set(groupId, Math.max(visibleAt, groups.get(groupId) ?? visibleAt));
  }
  return ({ groupId, visibleAt }) => groups.get(groupId) ?? visibleAt;
}

/** Returns the messages that can be received now, in the order sent. */
export function receivable(world: SqsWorld, url: string): readonly Message[] {
  const at = receivableAt(world, url);
  return messagesIn(world, url).filter((message) => at(message) <= world.state.now);
}

/** Returns when the queue's next message can be received, or `undefined` if the queue is empty. */
export function nextVisibleAt(world: SqsWorld, url: string): number | undefined {
  const messages = messagesIn(world, url);
  return messages.length === 0 ? undefined : Math.min(...messages.map(receivableAt(world, url)));
}

/** Where SQS moves a message that was received too often. */
export interface RedrivePolicy {
  readonly maxReceives: number;
  readonly dlq: string;
}

function moveDeadLetters(world: SqsWorld, url: string, { maxReceives, dlq }: RedrivePolicy): void {
  const worn = receivable(world, url).filter(({ receives }) => receives >= maxReceives);
  if (worn.length === 0) return;
  replace(world, dlq, [...messagesIn(world, dlq), ...worn.map((message) => ({ ...message, receives: 0 }))]);
  remove(
    world,
    url,
    worn.map(({ id }) => id),
  );
}

/** Receives up to `most` messages and hides them for `hideMs`. A batch can hold several messages of one FIFO group. */
export function receive(
  world: SqsWorld,
  url: string,
  most: number,
  hideMs: number,
  policy?: RedrivePolicy,
): readonly Message[] {
  if (policy !== undefined) moveDeadLetters(world, url, policy);
  const { now } = world.state;
  const received = receivable(world, url)
    .slice(0, most)
    .map((message) => ({
      ...message,
      receives: message.receives + 1,
      firstReceivedAt: message.firstReceivedAt ?? now,
      lastReceivedAt: now,
      visibleAt: now + hideMs,
    }));
  update(world, url, received);
  return received;
}

/** Replaces the messages that have the same IDs as `changed`. */
export function update(world: SqsWorld, url: string, changed: readonly Message[]): void {
  const byId = new Map(changed.map((message) => [message.id, message]));
  replace(
    world,
    url,
    messagesIn(world, url).map((message) => byId.get(message.id) ?? message),
  );
}

/**
 * Deletes messages by ID, even if they have been received again. SQS may do that for an old receipt handle, and for a
 * function that returns late it is the outcome that can lose a message.
 */
export function remove(world: SqsWorld, url: string, ids: readonly string[]): void {
  replace(
    world,
    url,
    messagesIn(world, url).filter(({ id }) => !ids.includes(id)),
  );
}
