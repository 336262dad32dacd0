/** Programs with their own `tenant` field, which compiled with release 0.4.0. The type check is their test. */
import type {
  ConsumedMessage,
  HandlerOptions,
  RateLimit,
  SourceDefinition,
  WebhookEvent,
} from '../../../lambda/oncehook.ts';

interface Tenant {
  readonly name: string;
  readonly plans: readonly { readonly id: string }[];
}

type OutcomeEvent = Parameters<NonNullable<HandlerOptions['onOutcome']>>[0];
type TaggedEvent = Parameters<NonNullable<SourceDefinition<never>['tags']>>[0];
type LimitedEvent = Parameters<NonNullable<RateLimit['key']>>[0];

export interface OwnEvent<Body> extends WebhookEvent<Body> {
  tenant: Tenant;
}
export interface OwnMessage extends ConsumedMessage {
  tenant?: Tenant | null;
}
export interface OwnOutcomeEvent extends OutcomeEvent {
  tenant: number;
}
export interface OwnTaggedEvent extends TaggedEvent {
  tenant: Tenant;
}
export interface OwnLimitedEvent extends LimitedEvent {
  tenant: Tenant;
}

const idOf = (event: WebhookEvent) => event.id;
const topicOf = (message: ConsumedMessage) => message.topic;
const typeOf = (event: OutcomeEvent) => event.type;

export const passed = (event: WebhookEvent, message: ConsumedMessage, own: OwnEvent<string>, tenant: Tenant) => [
  idOf({ ...event, tenant }),
  idOf(own),
  topicOf({ ...message, tenant }),
  typeOf({ ...event, tenant }),
];

export const withTenant = <Body>(
  event: WebhookEvent<Body>,
  tenant: Tenant,
): WebhookEvent<Body> & { tenant: Tenant } => ({ ...event, tenant });

export const extended = <Event extends WebhookEvent>(event: Event, tenant: Tenant) => idOf({ ...event, tenant });

// With a plain `any`, these callbacks' parameters would be implicitly `any`.
export const plansOf = (event: WebhookEvent & { tenant: Tenant }, message: ConsumedMessage & { tenant: Tenant }) => [
  idOf(event),
  event.tenant.plans.map((plan) => plan.id),
  message.tenant.plans.map((plan) => plan.id),
];

/** The tenant of `findTenant`, which came after 0.4.0, can still be used as a string. */
export const tenantsOf = (event: WebhookEvent, message: ConsumedMessage, outcome: OutcomeEvent) =>
  [event.tenant, message.tenant, outcome.tenant] satisfies (string | undefined)[];
