import { type DeliverTo, readTargets } from '../../lambda/authoring/read-targets.ts';
import { isRecord } from '../../lambda/core/unknown-value.ts';
import { fromJson, type SettingRule } from './setting-rules.ts';

const ALLOWED =
  'an object that maps names to targets, `{ "<name>": { "url": "https://…", "topics": ["…"], "timeoutSeconds": 10 } }`, or its JSON text';

/** The validation rule for `deliverTo`. Errors never quote the rejected value, because a URL may contain a key. */
export const deliverTo: SettingRule<DeliverTo> = {
  allowed: ALLOWED,
  parse: (given) => (problemsOf(given).length === 0 ? (fromJson(given) as DeliverTo) : undefined),
  problemsOf,
};

function problemsOf(given: unknown): readonly string[] {
  const value = fromJson(given);
  return isRecord(value) ? readTargets(value).problems : [`must be ${ALLOWED}`];
}
