import type { EventRule, HandlerAnswer, WebhookEvent, Work } from '../core/handler/handler.ts';

/** A verified webhook event of a source with `findTenant`. */
export interface TenantEvent<Body = unknown> extends WebhookEvent<Body> {
  /** The `id` that the source's `findTenant` returned, as a string. */
  readonly tenant: string;
}

/** A `Handler` whose event has a tenant. Only a source with `findTenant` accepts it. */
export type TenantHandler<Body = unknown> = (event: TenantEvent<Body>, work: Work) => HandlerAnswer;

/**
 * Accepts a `TenantHandler` in a union with `Handler`. Overloads whose type parameters differ take no part in contextual
 * typing, so an inline function still gets the parameter types of `Handler`.
 *
 * @inline
 */
type AcceptedHandler<Body> = {
  <_Unused>(event: TenantEvent<Body>, work: Work): HandlerAnswer;
  (event: TenantEvent<Body>, work: Work): HandlerAnswer;
};

/** A `TenantHandler`, or a rule that has one. @inline */
export type TenantEntry<Body, Without extends keyof EventRule = never> =
  AcceptedHandler<Body> | (Omit<EventRule<Body>, 'handle' | Without> & { readonly handle: AcceptedHandler<Body> });
