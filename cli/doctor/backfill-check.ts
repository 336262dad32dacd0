import { withoutTenant } from '../../lambda/core/inbox/tenant-keys.ts';
import { findRemovedKey, withRemovedKeys } from '../../lambda/identity/removed-key.ts';
import { ruleFor } from '../../lambda/identity/rule-for.ts';
import { plural, printable } from '../base/printable.ts';
import { suggest } from '../base/suggest.ts';
import { backfillVerdictOf } from '../records/backfill-verdict.ts';
import { type EventServices, requireHistory } from '../records/event-services.ts';
import { splitKey } from '../records/event-summary.ts';
import { searchHistory } from '../records/search-history.ts';
import { deployedSources } from '../toolkit/deployed-sources.ts';
import { deployedWindow } from '../toolkit/deployed-window.ts';
import { type Finding, ok, skip, warn } from './check.ts';

/** Ten pages of history, so that a source which ignores most of its events does not slow every run. */
const MAX_READ = 1000;

/**
 * Lists the types of ignored events, and warns about those that have a handler by now. They were acknowledged, so no
 * provider retries them. Only history has their types, because a metric's dimensions are billed.
 *
 * @param ruleKeys The key record. An event of a removed key is ignored if the receiver could not read that record.
 */
export async function checkBackfill(
  check: string,
  given: EventServices,
  ruleKeys: readonly string[],
): Promise<readonly Finding[]> {
  if (given.history === undefined) return [];
  const services = requireHistory(given);
  const sources = await deployedSources(services.deployment);
  const window = sources && ((await deployedWindow(await services.deployment.inspection())) ?? 'forever');
  const [ignored, eligible, lost]: [TypesBySource, TypesBySource, TypesBySource] = [new Map(), new Map(), new Map()];
  let [read, scope] = [0, ''];
  for await (const { events, examined, cursor } of searchHistory(services, { status: 'ignored', hidesProbes: true })) {
    for (const { record } of events) {
      const source = withoutTenant(splitKey(record.key).source);
      const addTo = (found: TypesBySource) => found.getOrInsert(source, []).push(record.types[0]);
      addTo(ignored);
      const deployed = sources?.get(source);
      const hasNoRule =
        deployed !== undefined && ruleFor(deployed, { types: record.types, itemIndex: undefined }) === undefined;
      if (hasNoRule && findRemovedKey(withRemovedKeys(deployed, ruleKeys), record.types) !== undefined) addTo(lost);
      if (sources === undefined || window === undefined) continue;
      if ((await backfillVerdictOf(record, sources, window, services)) === 'eligible') addTo(eligible);
    }
    read += examined;
    if (read >= MAX_READ && cursor !== undefined) {
      scope = `, among the newest ${MAX_READ}`;
      break;
    }
  }
  const listed = [...ignored].map(([source, types]) => {
    const name = `ignored types of ${source}`;
    const found = `${plural(types.length, 'event')} in history (${countEach(types)})${scope}`;
    const lostTypes = printable([...new Set(lost.get(source))].join(', '));
    const advice = 'If you removed that rule by mistake, restore it, deploy, and run doctor again.';
    return lostTypes === ''
      ? ok(name, found)
      : warn(name, `${found}, and an earlier deployment handled ${lostTypes}. ${advice}`);
  });
  if (sources === undefined) return [...listed, skip(check, 'not checked: the deployed handlers are unknown')];
  if (eligible.size === 0)
    return [...listed, ok(check, `no ignored event both has a handler now and is recent enough${scope}`)];
  const warnings = [...eligible].map(([source, types]) => {
    const what = `${plural(types.length, 'ignored event')} (${countEach(types)})${scope}`;
    const advice = `Unless you made their changes in another way, run: ${suggest(`events backfill --source ${source}`)}`;
    return warn(`${check} of ${source}`, `a handler now exists for ${what}. ${advice}`);
  });
  return [...listed, ...warnings];
}

/** The type of each event. */
type TypesBySource = Map<string, string[]>;

const countEach = (types: readonly string[]): string =>
  printable([...new Set(types)].map((type) => `${type}: ${types.filter((each) => each === type).length}`).join(', '));
