import type { Source } from '../authoring/define-sources.ts';
import type { InboundEvent } from '../core/event.ts';
import type { SourceRule } from '../core/handler/handler.ts';
import { wholeDeliveryRule } from './whole-delivery.ts';

/** What tells which rule an event has. */
type Kind = Pick<InboundEvent, 'types' | 'itemIndex'>;

/** The rule of the most specific type that has one. */
export const ruleFor = (source: Source, { types, itemIndex }: Kind): SourceRule<never> | undefined =>
  itemIndex === 'all'
    ? wholeDeliveryRule
    : types.map((type) => source.rules.get(type)).find((rule) => rule !== undefined);

/** Whether the queue takes the event; of others nothing is kept. */
export const isWanted = (source: Source, event: Kind): boolean =>
  ruleFor(source, event) !== undefined || isKeptWithoutRule(source, event);

/**
 * Whether an event waits in the dead-letter queue for a rule that it does not have: where its source keeps all such
 * events, and where the other form of its change has a rule. That rule is for another body, and where both forms are sent
 * it would apply the change twice; but a change that matters is not to be lost for its form.
 */
export const isKeptWithoutRule = (source: Source, event: Kind): boolean =>
  ruleFor(source, event) === undefined && (source.unhandled === 'park' || hasRuleForOtherForm(source, event.types[0]));

function hasRuleForOtherForm({ provider: { otherFormPrefix: prefix }, rules }: Source, type: string): boolean {
  if (prefix === undefined) return false;
  return rules.has(type.startsWith(prefix) ? type.slice(prefix.length) : `${prefix}${type}`);
}
