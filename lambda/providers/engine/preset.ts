import type { BodyVersion } from '../../core/handler/handler.ts';
import type { DurationMs } from '../../core/time.ts';
import type { CodeScheme } from './code-scheme.ts';
import type { Handshake } from './handshake.ts';
import type { Location } from './location.ts';
import type { Scheme } from './scheme.ts';

export type { Location };

/**
 * Where the event's own time is, of several locations the first that has one, and how it is written. A date where a
 * number is due is understood too, and the other way round.
 */
export interface EventTime {
  readonly from: Location | readonly Location[];
  readonly unit: 's' | 'ms' | 'iso8601';
}

/** A name of an event: one value, or several that only together tell it from others. */
export type IdLocation = Location | LocationWhere | readonly Location[];

/** A value that names the event only in bodies of one kind: where the text at `where` begins so. */
export interface LocationWhere {
  readonly json: readonly string[];
  readonly where: { readonly json: readonly string[]; readonly begins: string };
}

/** How the body becomes JSON. Preset and signed bytes decide, never the content type, which nobody signs. */
export type BodyFormat =
  /** JSON, whatever the content type says. */
  | 'json'
  /** A form with one field `payload` where the text begins with `payload=`, as no JSON does; else JSON. */
  | 'json-or-form-payload'
  /** JSON where the text begins as a JSON object or array does, else a form: an object of texts, a repeated field a list. */
  | 'json-or-form';

/**
 * A provider, as data: how its deliveries are verified, where identity is, and how it
 * behaves. Every fact has its source in the preset's docstring.
 */
export interface ProviderPreset<AScheme extends Scheme | CodeScheme = Scheme> {
  /** Lower case, for messages and for choosing a sample. */
  readonly name: string;
  readonly scheme: AScheme;
  readonly body: BodyFormat;
  /** The first location that holds a value is the event id; none means a hash of what was signed. */
  readonly id: readonly IdLocation[];
  /**
   * What names an event without an id. `body`: equal bodies are one event. `delivery`: every delivery is
   * one, for senders whose equal bodies say again and again that something changed; a body that says when, by
   * `eventTime`, still names its event.
   *
   * @default 'body'
   */
  readonly unnamed?: 'body' | 'delivery';
  /**
   * Whether a header with the id or the type may hold a comma. In all others a comma joins the values of a header
   * that came twice, and such a delivery is malformed.
   *
   * @default false
   */
  readonly commasInHeaders?: boolean;
  /**
   * Most specific first; each entry is one or more locations whose values are joined with
   * a dot. An entry of which a part is absent is passed over.
   */
  readonly type: readonly (readonly Location[])[];
  /** The type of an event that says none. Without it such an event is malformed. */
  readonly defaultType?: string;
  /** Types of control messages, such as pings and revocations. Only an exact key in `on` matches them, never a wildcard. */
  readonly controlTypes?: readonly string[];
  /** Body paths of the default history tags, such as customer and order IDs: at most five. A source's `tags` replaces them. */
  readonly tags?: readonly (readonly string[])[];
  /**
   * For a provider that tells of one change in two forms: what the types of the one have before those of the other. An
   * event of which only the other form has a handler is parked and not ignored.
   */
  readonly otherFormPrefix?: string;
  readonly eventTime?: EventTime | undefined;
  /**
   * Path of the array of events in the body; absent when a delivery is one event. `[]` is the body itself,
   * and `*` every entry of the array that is there.
   */
  readonly batch?: readonly string[] | undefined;
  /**
   * Paths in one entry of the batch to arrays whose entries are events of their own: the entry is repeated
   * for each, with that one alone in its array.
   */
  readonly explode?: readonly (readonly string[])[];
  /** Headers a handler may see, lower case. Never one that authenticates. */
  readonly headers: readonly string[];
  /** Status of a successful answer. */
  readonly successStatus: 200 | 204;
  /** Whether its answers have no body, whatever the status. @default false */
  readonly emptyAnswers?: boolean | undefined;
  /** How long the provider waits for an answer, where it says so. */
  readonly deadline: DurationMs | undefined;
  /**
   * Over how long the provider sends one event again by itself; where the event carries no time
   * of its own, also at the press of a button. A later copy that shows its age is told by that.
   */
  readonly retryHorizon: DurationMs;
  /** Whether the provider sends again by itself when it sees no success. */
  readonly redelivers: boolean;
  /** How the provider checks that the endpoint is ours; a request that fits one is answered and is no event. */
  readonly handshake?: readonly Handshake[] | undefined;
  /** What an event of this source says of itself; one that says otherwise is refused as malformed. */
  readonly only?: { readonly json: readonly string[]; readonly is: boolean; readonly otherwise: string } | undefined;
  /** The version that the handlers of the source are written for, where events say theirs. */
  readonly version?: BodyVersion | undefined;
  /** Whether it takes events of the provider's test mode alone, which a stage for real events should not. */
  readonly testMode?: boolean;
}

/** A preset whatever its scheme is: data, or code where no data can say it. */
export type AnyPreset = ProviderPreset<Scheme | CodeScheme>;

/** The options of a preset about whose provider nothing has to be chosen. */
export type NoOptions = Readonly<Record<string, never>>;

/** Event types that an editor offers for the `on` of a source; any other text is a type as well. No preset holds them. */
export interface KnownTypes<Type extends string> {
  readonly knownTypes?: Type;
}
