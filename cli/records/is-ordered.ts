import type { Sources } from '../../lambda/authoring/source.ts';
import { withoutTenant } from '../../lambda/core/inbox/tenant-keys.ts';
import { ruleFor } from '../../lambda/identity/rule-for.ts';

/** Whether the deployed rule for an event has `order`. False if the source definitions are unavailable. */
export function isOrdered(sources: Sources | undefined, name: string, types: readonly [string, ...string[]]): boolean {
  const source = sources?.get(withoutTenant(name));
  return source !== undefined && ruleFor(source, { types })?.order !== undefined;
}
