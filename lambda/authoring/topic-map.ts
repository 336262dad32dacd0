/** Turns a consumer's map of topics into one handler. */
import { Permanent } from '../core/handler/handler-errors.ts';
import { storeOf } from '../core/handler/store-of.ts';
import { isWildcard } from '../core/wildcard.ts';

type Handle = (message: never, work: never) => Promise<unknown>;

/** The error of a message whose topic is not in the map. */
export const noHandlerFor = (topic: string): Error =>
  new Permanent(`the consumer has no handler for the topic ${topic}`);

/** The handlers of a consumer by topic, or `undefined` if one function handles every topic. */
export const topicsOf = <Given extends Handle>(
  handle: Given & { readonly oncehookTopics?: ReadonlyMap<string, Given> },
): ReadonlyMap<string, Given> | undefined => handle.oncehookTopics;

export const topicProblems = (handlers: object): readonly string[] =>
  Object.entries(handlers).flatMap(([topic, handler]) => {
    if (isWildcard(topic))
      return `topic ${JSON.stringify(topic)}: wildcards are not supported; pass a function instead of a map`;
    return typeof handler === 'function' ? [] : `topic ${JSON.stringify(topic)} needs a function`;
  });

/**
 * Returns a handler that calls the one for the message's topic. It carries the first SQL store among them, so that
 * synthesis and `doctor --deep` see that the consumer uses a database.
 */
export function routeByTopic<Message extends { readonly topic: string }, Work, Result>(
  handlers: Readonly<Record<string, (message: Message, work: Work) => Promise<Result>>>,
): (message: Message, work: Work) => Promise<Result> {
  const topics = new Map(Object.entries(handlers));
  const route = async (message: Message, work: Work): Promise<Result> => {
    const handler = topics.get(message.topic);
    if (handler === undefined) throw noHandlerFor(message.topic);
    return handler(message, work);
  };
  const oncehookStore = [...topics.values()].map(storeOf).find((store) => store !== undefined);
  return Object.assign(route, { oncehookTopics: topics, oncehookStore });
}
