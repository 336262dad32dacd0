import type { Forwarding } from '../../authoring/forwarding.ts';
import { networkOfHost } from '../../authoring/public-address.ts';
import type { Source } from '../../authoring/source.ts';
import type { Handler, SourceRule } from '../../core/handler/handler.ts';
import { Permanent } from '../../core/handler/handler-errors.ts';
import { DEFAULT_RETRY_FOR } from '../../core/retry-period.ts';
import type { Store } from '../../process/store.ts';
import { chooseScheme, isReservedHeader } from './choose-scheme.ts';
import { parseDestination } from './destination.ts';
import { createForwardStore } from './forward-store.ts';
import type { ForwardSettings } from './options.ts';
import type { ForwardDeps, Target } from './target.ts';

/** Creates the handler that `forward` returns. It gets its store from `defineSources`, once for each rule that uses it. */
export function createForwardHandler(deps: ForwardDeps, url: Target['url'], settings: ForwardSettings): Handler {
  const headerSecrets = Object.values(settings.headers).flatMap((value) =>
    typeof value === 'string' ? [] : value.secret,
  );
  const forwarding: Forwarding = {
    secrets: [settings.secret, ...headerSecrets],
    isLoopback:
      typeof url !== 'function' && networkOfHost(parseDestination(url, settings.allowPrivateNetwork)) === 'loopback',
    problems: (rule, source) => problemsOf(settings, rule, source).map((problem) => `forward() ${problem}`),
    bind(rule, provider) {
      const scheme = chooseScheme(provider, settings.signature);
      if ('obstacle' in scheme) return rule;
      const handle = handlerWith(forwarding, createForwardStore(deps, { ...settings, url, scheme, provider }));
      return { ...rule, handle, isForwarded: true, retryFor: rule.retryFor ?? DEFAULT_RETRY_FOR };
    },
  };
  return handlerWith(forwarding, undefined);
}

function handlerWith(oncehookForwarding: Forwarding, oncehookStore: Store | undefined): Handler {
  const handle = async (): Promise<void> => {
    throw new Permanent(
      "forward() cannot be called from another function or a consumer. Register it in a source's `on`, and test it with testReceiver.",
    );
  };
  return Object.assign(handle, { oncehookForwarding, oncehookStore });
}

function problemsOf(settings: ForwardSettings, rule: SourceRule<never>, source: Source): readonly string[] {
  const scheme = chooseScheme(source.provider, settings.signature);
  const problems =
    'obstacle' in scheme
      ? [
          `cannot re-sign ${source.provider.name} events, because ${scheme.obstacle}. Set signature: 'standard-webhooks', and verify that format in the route`,
        ]
      : Object.keys(settings.headers)
          .filter((name) => isReservedHeader(name, scheme))
          .map((name) => `controls the header ${name}. Remove it from \`headers\``);
  if (rule.order !== undefined && rule.serialize !== undefined)
    problems.push('cannot have both `order` and `serialize`. Remove `serialize`: `order` already locks the resource');
  if (source.onFailure === 'ask-provider') problems.push("retries events itself. Remove onFailure: 'ask-provider'");
  if (source.process === 'inline') problems.push("queues its events. Remove process: 'inline'");
  return problems;
}
