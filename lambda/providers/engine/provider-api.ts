/**
 * How a provider is asked what it sent, and to send one of it again. A preset whose provider has such an API has it beside
 * itself, in `apis/<name>.ts`. The command line and the `reconcile` function use it. No other function has it in its bundle, so
 * it must not be imported by a preset.
 *
 * Here are paths and how answers are read. Who asks, how often and with which key is not known here.
 */
import type { DurationMs, EpochMs } from '../../core/time.ts';

export interface ProviderApi {
  /** The provider's name as it is written. */
  readonly title: string;
  /** Without a slash at the end. `test` is for presets in test mode. */
  readonly url: { readonly live: string; readonly test: string };
  /** Lower-case names. */
  readonly headers: Readonly<Record<string, string>>;
  /**
   * Where a key `<client id>:<secret>` is exchanged for a token, as OAuth's client credentials. Without it the key itself
   * is the token.
   */
  readonly tokenPath?: string;
  /** The fewest rights that a key needs, as the provider calls them. */
  readonly rights: string;
  /** How far back its list goes. */
  readonly reach: DurationMs;
  /** What its list cannot know, as a sentence. */
  readonly blindSpot: string;
  /** Whether the list has the events themselves, or only tells of them. */
  readonly listsBodies: boolean;
  readonly endpoint: EndpointNaming;
  /** Path of the first page of what was sent within a period. */
  firstPage(endpoint: Endpoint, period: Period): string;
  /** @throws UserError for an answer that is no such page. */
  readPage(page: ApiPage, period: Period): SentPage;
  /** The POST that has an event sent again to the endpoint. */
  resend(endpoint: Endpoint, event: Pick<SentEvent, 'handle'>): ResendRequest;
  /** Whether this answer to it says that the provider does not have the event any more. */
  isGone(status: number, body: unknown): boolean;
}

/** How the endpoint that the events go to is found at the provider. */
export type EndpointNaming =
  /** Among those that the provider lists at a path: by its URL, or by its id where somebody names it. */
  | { readonly kind: 'listed'; readonly path: string; read(body: unknown): readonly Endpoint[] }
  /** Somebody has to name it, in this form. `unscheduled` is one whose keys live too briefly to be kept for a schedule. */
  | { readonly kind: 'named'; readonly form: RegExp; readonly example: string; readonly unscheduled: string };

/** An endpoint as its provider knows it. */
export interface Endpoint {
  readonly id: string;
  readonly url?: string;
  /** Event types that are sent to it; `*` among them, or no list, for all. */
  readonly types?: readonly string[];
  /** When it was made; nothing from before was sent to it. */
  readonly madeAt?: EpochMs;
  /** Whether the provider has switched it off. */
  readonly isOff?: boolean;
}

/** In whole seconds. `to` is the first moment that is not in it. */
export interface Period {
  readonly from: EpochMs;
  readonly to: EpochMs;
}

export interface ApiPage {
  /** The one that was asked for. */
  readonly path: string;
  readonly body: unknown;
  /** Lower-case names. */
  readonly headers: Readonly<Record<string, string>>;
}

/** A page may have fewer events than fit, or none: the last one is that without a next. */
export interface SentPage {
  readonly events: readonly SentEvent[];
  readonly next: string | undefined;
}

/** An event as the list tells of it, in the form in which the preset reads a delivery. */
export interface SentEvent {
  readonly headers: Readonly<Record<string, string>>;
  readonly body: unknown;
  readonly sentAt: EpochMs;
  /** What the provider calls it when it is to send it again. */
  readonly handle: string;
  /** Whether the provider saw a success; absent where its list does not say. */
  readonly isAcknowledged?: boolean;
}

export interface ResendRequest {
  readonly path: string;
  readonly contentType: string;
  readonly body: string;
}
