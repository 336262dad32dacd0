import type { ConsumedMessage, ConsumerWork } from '../../authoring/once-consumer.ts';
import { isTargetName, type Publishing } from '../../authoring/publishing.ts';
import type { HandlerAnswer, SourceRule, WebhookEvent } from '../../core/handler/handler.ts';
import { Permanent } from '../../core/handler/handler-errors.ts';
import { optional, readOptions } from '../../core/options.ts';
import { MAX_TYPE_CHARACTERS } from '../../core/publication.ts';
import { DEFAULT_RETRY_FOR } from '../../core/retry-period.ts';
import { UserError } from '../../core/user-error.ts';
import type { Origin, PublishOptions } from './build-publication.ts';
import { createPublishStore } from './publish-store.ts';

/**
 * Creates a handler that sends each event or outbox message to EventBridge buses or SQS queues. A target that fails is
 * retried, by default for 20 hours, and neither repeats nor delays the others.
 *
 * Delivery is at least once. Every copy has the same key, by which a reader can deduplicate: `oncehook:KEY` in a bus
 * event's `resources`, or the attribute `id` of a queue's message. Replaying an event gives it a new key.
 *
 * - Events arrive in any order, unless you use `order` and a FIFO queue whose `group` is the resource.
 * - Receivers that share a target must name their sources differently, or different messages can get the same key.
 * - A replay does not send earlier outbox messages again, unless its event is `archived`. Their keys then follow the order
 *   of the `work.emit` calls, so if the handler now emits different messages, a reader can drop one or apply one twice.
 * - With `outboxFifo`, a slow target delays its whole group. To avoid that, emit one message for each target, with its
 *   own topic and `group`.
 *
 * @param targets One or more keys of the construct's `targets` prop.
 * @example
 * export const sources = defineSources({
 *   stripe: { provider: stripe(), on: { '*': publish('orders'), 'invoice.paid': publish(['orders', 'audit']) } },
 * });
 * export const consumer = onceConsumer({ 'order.paid': publish('orders') });
 * @throws An error for an invalid target name or option.
 */
export function publish<Body = unknown>(
  targets: string | readonly string[],
  options: PublishOptions<Body> = {},
): (input: WebhookEvent<Body> | ConsumedMessage<Body>, work: ConsumerWork) => HandlerAnswer {
  const names = [...new Set([targets].flat())];
  if (names.length === 0 || !names.every(isTargetName)) {
    throw new UserError(
      "publish() takes a key of the construct's targets prop, or a list of them, as in publish(['orders', 'audit']). A key has 1 to 40 letters, digits, hyphens or underscores",
    );
  }
  if (typeof options === 'string')
    throw new UserError("publish() takes several targets as a list: publish(['orders', 'audit'])");
  const { problems } = readOptions(options, optionRules());
  if (problems.length > 0) throw new UserError(problems.map((problem) => `publish() ${problem}`).join('; '));

  const bound = <Rule extends Pick<SourceRule, 'retryFor'>>(rule: Rule, origin: Origin, isRetried = true): Rule => ({
    ...rule,
    handle: Object.assign(refuseCalls(), {
      oncehookPublishing,
      oncehookStore: createPublishStore(names, origin, options),
    }),
    ...(isRetried && { retryFor: rule.retryFor ?? DEFAULT_RETRY_FOR }),
  });
  const oncehookPublishing: Publishing = {
    targets: names,
    bind: (rule, provider, onFailure) => bound(rule, { provider }, onFailure !== 'ask-provider'),
    bindMessage: (rule, message) => bound(rule, { message }),
    problems: ({ order, serialize }) =>
      order !== undefined && serialize !== undefined
        ? ['publish() cannot have both `order` and `serialize`. Remove `serialize`: `order` already locks the resource']
        : [],
  };
  return Object.assign(refuseCalls(), { oncehookPublishing });
}

/** @see https://docs.aws.amazon.com/scheduler/latest/APIReference/API_EventBridgeParameters.html */
const MAX_SOURCE_CHARACTERS = 256;

function optionRules() {
  const rule = (what: string, isValid: (given: unknown) => boolean) =>
    optional({ what, read: (given) => (isValid(given) ? given : undefined) });
  const isFunction = (given: unknown): boolean => typeof given === 'function';
  const isText = (given: unknown, most: number): given is string =>
    typeof given === 'string' && given.trim() !== '' && [...given].length <= most;
  return {
    source: rule(
      `1 to ${MAX_SOURCE_CHARACTERS} printable characters that do not begin with "aws."`,
      (given) => isText(given, MAX_SOURCE_CHARACTERS) && !/^aws\.|\p{C}/u.test(given),
    ),
    type: rule(
      `1 to ${MAX_TYPE_CHARACTERS} characters, or a function of the event`,
      (given) => isText(given, MAX_TYPE_CHARACTERS) || isFunction(given),
    ),
    body: rule('a function of the event', isFunction),
    group: rule('a function of the event', isFunction),
  };
}

const refuseCalls = () => async (): Promise<void> => {
  throw new Permanent(
    "publish() cannot be called from another function. Register it in a source's `on` or in onceConsumer, and test it with testReceiver. To publish from a handler, call work.emit and publish that topic.",
  );
};
