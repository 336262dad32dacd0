/** Body types by event type, carried by a preset's type only. No preset has this property at run time. */
export interface TypedBodies<Bodies> {
  readonly typedBodies?: Bodies;
}

/** Maps a union of events that name their own `type`, such as `Stripe.Event`, by that type. */
export type BodiesByType<Event extends { readonly type: string }> = UnlessErased<
  Event,
  { readonly type: string },
  { [Each in Event as Each['type']]: Each }
>;

/**
 * Falls back to untyped bodies if `Event` is only its constraint, as happens in `ReturnType<typeof stripe>`. Each
 * handler then declares its own body type.
 */
type UnlessErased<Event, Constraint, Bodies> = [Constraint, keyof Event] extends [Event, keyof Constraint]
  ? AnyBodies
  : Bodies;

// biome-ignore lint/suspicious/noExplicitAny: only `any` accepts every handler
type AnyBodies = { readonly [type: string]: any };

/** One member of Octokit's `EmitterWebhookEvent` union. */
export interface NamedPayload {
  readonly name: string;
  readonly payload: unknown;
}

/** Maps Octokit's events by name (`issues`) and by name and action (`issues.opened`). */
export type BodiesByNameAndAction<Event extends NamedPayload> = UnlessErased<
  Event,
  NamedPayload,
  { [Each in KeyedPayloads<Event> as Each['name']]: Each['payload'] }
>;

/** The payloads of an SDK's events, by event name and by name and action. */
type KeyedPayloads<Event extends NamedPayload> = Event extends unknown
  ? Event | ActionPayloads<Event['name'], Event['payload']>
  : never;

type ActionPayloads<Name extends string, Payload> = Payload extends { readonly action?: infer Action extends string }
  ? { readonly name: `${Name}.${Action}`; readonly payload: Payload }
  : never;
