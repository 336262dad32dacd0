import { anyThat, type OptionRules, optional, readOptions, textOf, wholeNumber, withDefault } from '../core/options.ts';
import { isName, type Target } from '../core/outbox/target.ts';
import { seconds } from '../core/time.ts';
import { networkOfHost } from './public-address.ts';

/** The outbound webhook targets, by name. */
export type DeliverTo = Readonly<Record<string, TargetOptions>>;

export interface TargetOptions {
  /** The target's URL, which must start with `https:`. */
  readonly url: string;
  /** The topics to send to this target. @default all topics */
  readonly topics?: readonly string[];
  /** The timeout for one request, from 1 to 30 seconds. @default 10 */
  readonly timeoutSeconds?: number;
}

export interface ReadTargets {
  readonly targets: readonly Target[];
  /** Error messages. They never quote a URL, which may contain a secret. */
  readonly problems: readonly string[];
}

const isListOfTopics = (given: unknown): given is readonly string[] =>
  Array.isArray(given) && given.length > 0 && given.every((topic) => typeof topic === 'string' && topic !== '');

const OPTIONS = {
  url: {
    ...textOf('a URL', (text) => (URL.canParse(text) ? text : undefined)),
    isPrivate: true,
    problemWith: problemWithUrl,
  },
  topics: optional(anyThat('a list of names; leave it out for all topics', isListOfTopics)),
  /** The limit is low, because an unresponsive target blocks the function for the whole timeout. */
  timeoutSeconds: withDefault(wholeNumber(1, 30), 10),
} satisfies OptionRules<TargetOptions>;

/** Validates a {@link DeliverTo} setting and returns its targets. */
export function readTargets(given: Readonly<Record<string, unknown>>): ReadTargets {
  const targets: Target[] = [];
  const problems = Object.keys(given).length === 0 ? ['no targets are defined; add one or omit the setting'] : [];
  for (const [name, options] of Object.entries(given)) {
    const { problems: wrong, values } = readOptions(options, OPTIONS);
    const found = isName(name) ? [...wrong] : ['needs a name of a-z, 0-9 and hyphens, 40 characters at most', ...wrong];
    if (values !== undefined) {
      const { timeoutSeconds, ...target } = values;
      targets.push({ ...target, name, timeout: seconds(timeoutSeconds) });
    }
    problems.push(...found.map((problem) => `the target ${JSON.stringify(name)} ${problem}`));
  }
  return { targets: problems.length > 0 ? [] : targets, problems };
}

/** Returns the problem with a target's URL, as far as it can be found without a DNS lookup. */
function problemWithUrl(text: string): string | undefined {
  const url = new URL(text);
  if (url.protocol !== 'https:') return 'needs url to begin with https:';
  if (url.username !== '' || url.password !== '') return 'has a username or password in its url';
  return networkOfHost(url) === 'public' ? undefined : 'has a url with a loopback, private or reserved host';
}
