import type { Source, Sources } from '../authoring/define-sources.ts';
import type { SourceRule } from '../core/handler/handler.ts';
import type { RuleLimit } from '../core/handler/rate-limit.ts';
import type { Envelope } from '../core/queue/envelope.ts';
import { isRepairSource, originalSource } from '../core/repair.ts';
import { ruleFor } from '../identity/rule-for.ts';

/** What the deployed configuration says about a queued event. Its source or rule may have been removed. */
export interface ResolvedRule {
  readonly source: Source | undefined;
  readonly rule: SourceRule<never> | undefined;
  /** The limit that applies. For a repair, it may differ from `rule.limit`. */
  readonly limit: RuleLimit | undefined;
}

/**
 * Looks up the source, rule and rate limit of a queued event.
 *
 * A rule's rate limit protects whatever its handler calls, and so also covers the repair of its events, unless the repair
 * has a limit of its own. One wildcard of a repair can cover the events of several rules.
 */
export function resolveRule(sources: Pick<Sources, 'get'>, envelope: Envelope): ResolvedRule {
  const source = sources.get(envelope.source);
  const rule = source && ruleFor(source, envelope);
  const limit = rule?.limit;
  if (!isRepairSource(envelope.source) || limit?.rule !== undefined) return { source, rule, limit };
  const original = sources.get(originalSource(envelope.source));
  return { source, rule, limit: (original && ruleFor(original, envelope))?.limit ?? limit };
}
