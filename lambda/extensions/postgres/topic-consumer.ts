import type { ConsumedMessage, LimitedRule, MessageRule } from '../../authoring/once-consumer.ts';
import type { HandlerAnswer } from '../../core/handler/handler.ts';
import type { ConsumedPayloads, NotAFunction } from '../../core/handler/topics.ts';
import type { SqlConsumerWork, SqlPhases } from './handler/types.ts';

type TopicHandler<Tx, Payload, Prepared> =
  | ((message: ConsumedMessage<Payload>, work: SqlConsumerWork<Tx>) => HandlerAnswer)
  | SqlPhases<ConsumedMessage<Payload>, SqlConsumerWork<Tx>, Prepared>;

type TopicEntry<Tx, Payload, Prepared> =
  | TopicHandler<Tx, Payload, Prepared>
  | MessageRule<Payload, TopicHandler<Tx, Payload, Prepared>>
  | LimitedRule<Payload, TopicHandler<Tx, Payload, Prepared>>;

/** The argument of the map form of `db.consumer`. @inline */
export type SqlTopics<Tx> = {
  // biome-ignore lint/suspicious/noExplicitAny: each topic has its own result of `prepare`
  readonly [Topic in keyof ConsumedPayloads]?: TopicEntry<Tx, ConsumedPayloads[Topic], any>;
} & NotAFunction & { readonly prepare?: never; readonly apply?: never };

/** Whether the argument of `db.consumer` is a map of topics, and not one handler. */
export const isTopicMap = (definition: unknown): boolean =>
  typeof definition === 'object' && definition !== null && !('prepare' in definition) && !('apply' in definition);
