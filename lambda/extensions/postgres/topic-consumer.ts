import type {
  ConsumedMessage,
  Consumer,
  ConsumerOptions,
  LimitedRule,
  MessageRule,
} from '../../authoring/once-consumer.ts';
import type { HandlerAnswer, JsonValue } from '../../core/handler/handler.ts';
import type { ConsumedPayloads, NotAFunction } from '../../core/handler/topics.ts';
import type { SqlConsumerWork, SqlPhases } from './handler/types.ts';

type TopicHandler<Tx, Payload, Prepared> =
  | ((message: ConsumedMessage<Payload>, work: SqlConsumerWork<Tx>) => HandlerAnswer)
  | SqlPhases<ConsumedMessage<Payload>, SqlConsumerWork<Tx>, Prepared>;

type TopicEntry<Tx, Payload, Prepared> =
  | TopicHandler<Tx, Payload, Prepared>
  | MessageRule<Payload, TopicHandler<Tx, Payload, Prepared>>
  | LimitedRule<Payload, TopicHandler<Tx, Payload, Prepared>>;

/** The map form of `db.consumer`. It is separate from `Postgres`, so that existing implementations of that still compile. */
export interface PostgresWithTopics<Tx> {
  /** Repeats the function form, because TypeScript infers a generic argument, such as a mock, from the first signature. */
  consumer<Payload = JsonValue>(
    apply: (message: ConsumedMessage<Payload>, work: SqlConsumerWork<Tx>) => HandlerAnswer,
    options?: Omit<ConsumerOptions, 'onConditionFailed'>,
  ): Consumer<Payload>;
  /**
   * Creates an outbox consumer with a SQL handler for each topic. A message of another topic is parked as `no-handler`.
   * In a topic's `{ prepare, apply }`, annotate the last parameter of `apply`, whose type is not inferred.
   * For a lock or a rate limit, write a topic as `{ serialize, rateLimit, handle }`, as in `onceConsumer`.
   *
   * @typeParam Erased Leave it out. It lets a test double without this signature pass for the result of `postgres()`.
   */
  consumer<Erased = unknown>(
    handlers: {
      // biome-ignore lint/suspicious/noExplicitAny: each topic has its own result of `prepare`
      readonly [Topic in keyof ConsumedPayloads]?: TopicEntry<Tx, ConsumedPayloads[Topic], any>;
    } & NotAFunction & { readonly prepare?: never; readonly apply?: never } & NoInfer<Erased>,
    options?: Omit<ConsumerOptions, 'onConditionFailed'>,
  ): Consumer<ConsumedPayloads[keyof ConsumedPayloads]>;
}

/** Whether the argument of `db.consumer` is a map of topics, and not one handler. */
export const isTopicMap = (definition: unknown): boolean =>
  typeof definition === 'object' && definition !== null && !('prepare' in definition) && !('apply' in definition);
