import type { Source } from '../authoring/define-sources.ts';
import { DEFAULT_TYPE, type InboundEvent } from '../core/event.ts';
import type { SourceRule } from '../core/handler/handler.ts';
import { entryHashOf, isBodyEventId } from '../core/inbox/inbox-key.ts';
import type { FailureSummary } from '../core/outcome.ts';
import { type QueuedEnvelope, toEnvelope } from '../core/queue/envelope.ts';
import { limitKeyOf } from '../core/queue/limit-key.ts';
import { forFirstMessage } from '../core/queue/wait-state.ts';
import { longestWildcard } from '../core/wildcard.ts';
import { hadRule } from '../upgrade/event-ids.ts';
import { findNearKey } from './near-key.ts';
import { findRemovedKey } from './removed-key.ts';
import { wholeDeliveryRule } from './whole-delivery.ts';

/** The fields that select an event's rule. */
type Routing = Pick<InboundEvent, 'types' | 'itemIndex'> & Partial<Pick<InboundEvent, 'body' | 'headers'>>;

/** The rule for an event: the most specific exact key, then the wildcard with the longest prefix, then `*`. */
export function ruleFor(source: Source, { types, itemIndex }: Routing): SourceRule<never> | undefined {
  if (itemIndex === 'all') return wholeDeliveryRule;
  const exact = types.find((type) => source.rules.has(type));
  if (exact !== undefined) return source.rules.get(exact);
  // A preset lists the control types that are forwarded, so that a custom preset's pings are held back by default.
  const { controlTypes, forwardedControlTypes } = source.provider;
  const controlType = types.find((type) => controlTypes?.includes(type));
  if (controlType !== undefined)
    return forwardedControlTypes?.includes(controlType) ? controlRuleFor(source, types) : undefined;
  const key = wildcardFor(source, types);
  return key === undefined ? undefined : source.rules.get(key);
}

/**
 * Returns the wildcard `forward` rule for a control message, which is a provider's notice instead of an event. It is
 * forwarded because the route received such messages before Oncehook was added. Ordinary wildcard handlers expect only
 * events. So do the rule options that read the body, which are removed: with `order`, a revocation notice could
 * supersede an event.
 */
function controlRuleFor({ rules }: Source, types: Routing['types']): SourceRule<never> | undefined {
  const forwarding = [...rules].flatMap(([key, { isForwarded }]) => (isForwarded === true ? key : []));
  const key = longestWildcard(forwarding, types);
  const rule = key === undefined ? undefined : rules.get(key);
  if (rule === undefined) return undefined;
  const { order: _order, serialize: _serialize, schema: _schema, version: _version, ...controlRule } = rule;
  return controlRule;
}

function wildcardFor(source: Source, types: Routing['types']): string | undefined {
  // Some providers send each change in two forms (see `otherFormPrefix`). If the other form has an exact rule, a
  // wildcard would apply the change a second time.
  const otherForm = otherFormOf(source, types[0]);
  if (otherForm !== undefined && source.rules.has(otherForm)) return undefined;
  return longestWildcard(source.rules.keys(), types);
}

/** Builds the first message of an event. It has the hash of its rate limit's key, if there is one. */
export function toFirstEnvelope(source: Source, event: InboundEvent): QueuedEnvelope {
  const limitKey = limitKeyOf(ruleFor(source, event)?.limit, event);
  return { ...toEnvelope(event), entryHash: entryHashOf(event), wait: forFirstMessage(limitKey) };
}

/** Whether the event is queued or processed rather than ignored. */
export const isWanted = (source: Source, event: Routing): boolean =>
  ruleFor(source, event) !== undefined || isKeptWithoutRule(source, event);

/**
 * Whether an event without a rule is parked instead of ignored. It is parked if its source parks all such events, its type
 * was not found, a key nearly matches it, or its key was removed. It is also parked if a rule exists for a type that it used to have, or for the provider's
 * other form of the same event. That rule expects a different body and cannot run, but it shows that the change matters.
 */
export function isKeptWithoutRule(source: Source, event: Routing): boolean {
  if (ruleFor(source, event) !== undefined) return false;
  if (source.unhandled === 'park' || findNearKey(source, event.types) !== undefined) return true;
  if (findRemovedKey(source, event.types) !== undefined) return true;
  // A control message reports no change, although a wildcard would match its other form.
  if (source.provider.controlTypes?.includes(event.types[0])) return false;
  if (hadRule(source, event) || missingTypeError(source, event) !== undefined) return true;
  const otherForm = otherFormOf(source, event.types[0]);
  return otherForm !== undefined && ruleFor(source, { types: [otherForm], itemIndex: undefined }) !== undefined;
}

/** The error of an event that a generic preset found no type in, and that has no rule. */
export function missingTypeError({ provider }: Source, { types }: Routing): FailureSummary | undefined {
  // AgentMail sends the type `event` together with a real one.
  if (types.length > 1 || types[0] !== DEFAULT_TYPE || provider.defaultType !== DEFAULT_TYPE) return undefined;
  const message =
    "the preset found no type in the event. Correct the preset's option type, deploy, have the provider resend the event, and discard this one, which keeps its wrong type. If such events have no type and can be ignored, name them with the option defaultType";
  return { name: 'MissingType', message };
}

/** Whether the event is identified by a hash only because its ID was not found; see `identity/check-id.ts`. */
export const lacksId = (source: Source, event: InboundEvent): boolean =>
  isBodyEventId(event.eventId) && ruleFor(source, event)?.requiresId === true;

function otherFormOf({ provider: { otherFormPrefix: prefix } }: Source, type: string): string | undefined {
  if (prefix === undefined) return undefined;
  return type.startsWith(prefix) ? type.slice(prefix.length) : `${prefix}${type}`;
}
