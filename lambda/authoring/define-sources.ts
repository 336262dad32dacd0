import type { EventRule, Handler, SourceRule, WebhookEvent } from '../core/handler/handler.ts';
import {
  anyThat,
  choiceOf,
  type OptionRules,
  oneOf,
  optional,
  readOptions,
  textOf,
  wholeNumber,
} from '../core/options.ts';
import { isName } from '../core/outbox/target.ts';
import { type DurationMs, days, hours, seconds } from '../core/time.ts';
import { UserError } from '../core/user-error.ts';
import type { AnyPreset, KnownTypes } from '../providers/engine/preset.ts';
import { ruleProblems } from './rule-problems.ts';

/** What runs for one event type: a handler, or a handler with rules. */
export type EventEntry<Body> = Handler<Body> | EventRule<Body>;

/** A source as its author writes it; `Bodies` has the body type of each event type. */
export interface SourceDefinition<Bodies extends Readonly<Record<string, unknown>>> {
  /** How deliveries are verified and identified: `stripe()`, `github()`, … */
  readonly provider: AnyPreset;
  /**
   * The handler of each event type. What becomes of an event without one, `unhandled` says.
   */
  readonly on: { readonly [Type in keyof Bodies]: EventEntry<Bodies[Type]> };
  /**
   * Names the event instead of the provider's id, before the claim: for one change that is
   * sent under two ids, or where another field is more to be trusted.
   */
  readonly id?: (event: IdentifiableEvent) => string;
  /** Seconds that a signed timestamp may be away from now, instead of the preset's. */
  readonly toleranceSeconds?: number;
  /**
   * `inline`: the handler runs before the answer. `queued`: the answer is success as soon as the event is durably
   * queued, and the handler runs after it.
   *
   * @default `queued` for a provider that never sends again, sends several events in one delivery or waits a few
   * seconds at most for an answer; else `inline`
   */
  readonly process?: 'inline' | 'queued';
  /**
   * After a failed attempt. `own-retry`: the event goes to the events queue, and the answer is success.
   * `ask-provider`: the answer is 500, and the provider's redelivery is the next attempt.
   *
   * @default 'own-retry'
   */
  readonly onFailure?: 'own-retry' | 'ask-provider';
  /**
   * An event that may be older than the dedup window and is not remembered: kept in the dead-letter queue for somebody
   * to decide, applied all the same, or dropped.
   *
   * @default 'park'
   */
  readonly olderThanWindow?: 'park' | 'process' | 'drop';
  /**
   * An event of a type without a handler. `ignore`: it is acknowledged and counted as `Ignored`, and nothing of it is
   * kept. `park`: it is kept in the dead-letter queue; once its handler is deployed, a redrive applies it. For sources
   * that send few types, all of which matter.
   *
   * @default 'ignore'
   */
  readonly unhandled?: 'ignore' | 'park';
  /**
   * An alarm rings when no event of the source came for so long, as in `hours(6)`: whole hours, a week at most. Its provider
   * may have switched the endpoint off, and nothing else would tell.
   *
   * @default none: a source may be quiet
   */
  readonly quietAfter?: DurationMs;
  /**
   * Asks the provider so often what it sent, as in `hours(6)`: whole hours, a day at most. An alarm rings when some of it
   * never arrived. For Stripe, GitHub and PayPal, with an API key that `oncehook secret set reconcile:<source>` keeps.
   *
   * @default never
   */
  readonly reconcileEvery?: DurationMs;
  /**
   * The endpoint as its provider calls it, for whoever asks what was sent to it. GitHub has a list for each webhook:
   * `repos/octo/shop/hooks/42`.
   *
   * @default the one that has the URL of the source
   */
  readonly reconcileEndpoint?: string;
  /**
   * Where the API of the provider is, such as that of a GitHub Enterprise Server.
   *
   * @default the provider's own
   */
  readonly reconcileApiUrl?: string;
  /**
   * The webhook's URL exactly as it was given to the provider, for those that sign it (Square, HubSpot,
   * Twilio). What a request says of its own host and path is not believed; its query is added where none is given here.
   */
  readonly publicUrl?: string;
}

/** What an `id` override may look at. */
export type IdentifiableEvent = Pick<WebhookEvent, 'source' | 'id' | 'type' | 'body' | 'headers'>;

/** A source as the receiver uses it: every entry is a rule. */
export interface Source {
  readonly name: string;
  readonly provider: AnyPreset;
  readonly rules: ReadonlyMap<string, SourceRule<never>>;
  readonly id: ((event: IdentifiableEvent) => string) | undefined;
  readonly toleranceSeconds: number | undefined;
  readonly process: 'inline' | 'queued';
  readonly onFailure: 'own-retry' | 'ask-provider';
  readonly olderThanWindow: 'park' | 'process' | 'drop';
  readonly unhandled: 'ignore' | 'park';
  readonly quietAfter: DurationMs | undefined;
  readonly reconcileEvery: DurationMs | undefined;
  readonly reconcileEndpoint: string | undefined;
  readonly reconcileApiUrl: string | undefined;
  readonly publicUrl: string | undefined;
}

export type Sources = ReadonlyMap<string, Source>;

/**
 * No alarm looks at a longer time.
 * @see https://docs.aws.amazon.com/AmazonCloudWatch/latest/APIReference/API_PutMetricAlarm.html
 */
const LONGEST_QUIET = days(7);

/** Twice as long is looked back, and every provider's list goes so far: the shortest is GitHub's, with three days. */
const LONGEST_BETWEEN_RECONCILES = days(1);

const wholeHours = (most: DurationMs) =>
  anyThat(
    `a time from hours(1) to hours(${most / hours(1)}), in whole hours`,
    (given): given is DurationMs => typeof given === 'number' && given % hours(1) === 0 && given > 0 && given <= most,
  );

const someText = textOf('a text', (given) => (given === '' ? undefined : given));

const isPreset = (given: unknown): given is AnyPreset => typeof given === 'object' && given !== null;

/** Compared byte by byte with what the provider signed, so it is judged and never normalised. */
const isPlainUrl = (given: unknown): given is string =>
  typeof given === 'string' && /^https?:\/\/[^\s#]+$/.test(given) && URL.canParse(given);

const OPTIONS = {
  provider: { ...anyThat('what a preset returns: stripe(), not stripe', isPreset), isPrivate: true },
  on: anyThat(
    'event types, each with its handler',
    (given): given is object => typeof given === 'object' && given !== null && Object.keys(given).length > 0,
  ),
  id: optional(
    anyThat('a function of the event', (given): given is Source['id'] & object => typeof given === 'function'),
  ),
  toleranceSeconds: optional(wholeNumber(1)),
  process: optional(choiceOf('inline', 'queued')),
  onFailure: oneOf('own-retry', 'ask-provider'),
  olderThanWindow: oneOf('park', 'process', 'drop'),
  unhandled: oneOf('ignore', 'park'),
  quietAfter: optional(wholeHours(LONGEST_QUIET)),
  reconcileEvery: optional(wholeHours(LONGEST_BETWEEN_RECONCILES)),
  reconcileEndpoint: optional(someText),
  reconcileApiUrl: optional(someText),
  publicUrl: optional(anyThat('an absolute https:// or http:// URL without a fragment', isPlainUrl)),
} satisfies OptionRules<SourceDefinition<Readonly<Record<string, never>>>>;

/** A handler, a cold start and a commit rarely fit into less. */
const SHORT_DEADLINE = seconds(5);

/**
 * Declares the integrations. Each key is the source's name and the last part of its URL.
 *
 * @example
 * export const sources = defineSources({
 *   stripe: { provider: stripe(), on: { 'invoice.paid': creditInvoice } },
 * });
 * @throws UserError naming every definition that is wrong.
 */
export function defineSources<
  const Bodies extends Readonly<Record<string, Readonly<Record<string, unknown>>>>,
  const Presets extends Readonly<Record<string, AnyPreset>> = Readonly<Record<string, AnyPreset>>,
>(sources: Definitions<Bodies, Presets>): Sources;
// Where all handlers of a source are written in place, no body type can be inferred for it. It is `unknown` then, which the
// constraint above refuses for all sources at once: their neighbours would lose their types too. Only `any` lets it pass.
export function defineSources<
  // biome-ignore lint/suspicious/noExplicitAny: `unknown` would be refused for all sources at once
  const Bodies extends Readonly<Record<string, any>>,
  const Presets extends Readonly<Record<string, AnyPreset>> = Readonly<Record<string, AnyPreset>>,
>(sources: Definitions<Bodies, Presets>): Sources;
export function defineSources(
  sources: Readonly<Record<string, SourceDefinition<Readonly<Record<string, never>>>>>,
): Sources {
  const problems = Object.keys(sources).length === 0 ? ['no source is defined'] : [];
  const defined = new Map<string, Source>();
  for (const [name, definition] of Object.entries(sources)) {
    const { problems: wrong, values } = readOptions(definition, OPTIONS);
    const found = isName(name) ? [...wrong] : ['a name is 1 to 40 of a-z, 0-9 and -', ...wrong];
    for (const [type, entry] of Object.entries(definition.on ?? {})) {
      found.push(...ruleProblems(entry).map((problem) => `event type ${JSON.stringify(type)}: ${problem}`));
    }
    if (values !== undefined) {
      const { on: _, process = defaultProcess(values.provider), ...options } = values;
      const source = { ...options, name, process, rules: rulesOf(definition) };
      found.push(...conflictsIn(source));
      defined.set(name, source);
    }
    problems.push(...found.map((problem) => `source ${JSON.stringify(name)}: ${problem}`));
  }
  if (problems.length > 0) throw new UserError(problems.join('; '));
  return defined;
}

const defaultProcess = ({ redelivers, batch, deadline }: AnyPreset): Source['process'] =>
  !redelivers || batch !== undefined || (deadline !== undefined && deadline <= SHORT_DEADLINE) ? 'queued' : 'inline';

// biome-ignore lint/suspicious/noExplicitAny: as in the second form of defineSources
type Definitions<Bodies extends Readonly<Record<string, any>>, Presets extends Readonly<Record<string, AnyPreset>>> = {
  readonly [Name in keyof Bodies]: SourceDefinition<Bodies[Name]>;
} & { readonly [Name in keyof Presets]: TypesOffered<Presets[Name]> };

/** Lets an editor offer the types that the preset knows; it asks nothing of what is written. */
interface TypesOffered<Preset extends AnyPreset> {
  readonly provider: Preset;
  readonly on: { readonly [Type in TypesOf<Preset>]?: unknown };
}

type TypesOf<Preset> = Preset extends KnownTypes<infer Type> ? (string extends Type ? never : Type) : never;

const rulesOf = ({ provider: { version }, on }: SourceDefinition<Readonly<Record<string, never>>>): Source['rules'] =>
  new Map(
    Object.entries(on).map(([type, entry]) => {
      const rule = typeof entry === 'function' ? { handle: entry } : entry;
      return [type, version === undefined ? rule : { ...rule, version }];
    }),
  );

/** What each option may be, and not together with the others. */
function conflictsIn({ provider, process, onFailure, publicUrl }: Source): readonly string[] {
  const problems: string[] = [];
  if (process === 'inline' && !provider.redelivers) {
    problems.push(`process 'inline' would lose events: ${provider.name} never sends an event again by itself`);
  }
  if (process === 'queued' && onFailure === 'ask-provider') {
    problems.push("onFailure 'ask-provider' needs process 'inline': a queued event is answered before it can fail");
  }
  if (signsUrl(provider) && publicUrl === undefined) {
    const how = 'name it exactly as it was given to the provider';
    problems.push(`publicUrl is missing: ${provider.name} signs the URL, so ${how}`);
  }
  if (!signsUrl(provider) && publicUrl !== undefined) {
    problems.push(`publicUrl has no use: ${provider.name} signs no URL`);
  }
  return problems;
}

export const signsUrl = ({ scheme }: AnyPreset): boolean =>
  scheme.kind === 'code' ? scheme.signsUrl === true : scheme.kind !== 'token' && scheme.signed.includes('url');
