import type { Access, FunctionRole } from '../../stack/specs/function-role.ts';
import type { StackLocation } from '../../stack/template/physical-names.ts';
import type { Context } from './condition.ts';
import { checkPolicies, evaluate, sessionArn, type Verdict } from './evaluate.ts';
import { covers, grantsOf, withoutGrant } from './grants.ts';

/** A call that was not allowed. */
export interface Denial extends Access {
  readonly instanceId: string;
  /** The error message in AWS's wording, with the principal, action, resource and reason. */
  readonly message: string;
}

/** The functions' permissions, and a record of the accesses that they attempted. */
export interface Iam {
  /**
   * The action and resource pairs that the policies allow. Statements with `NotAction` or `NotResource` are omitted.
   */
  readonly grants: readonly Access[];
  /** The distinct accesses that were allowed. */
  readonly used: readonly Access[];
  /** The distinct accesses that were denied. */
  readonly denied: readonly Access[];
  /** The grants that no call has needed since the start, or since {@link Iam.forgetAccesses}. */
  unusedGrants(): readonly Access[];
  /** Empties `used` and `denied`. */
  forgetAccesses(): void;
  /** Revokes a grant, even across deploys. The returned function restores it. */
  withhold(grant: Access): () => void;
}

/** The interface through which the emulator checks permissions and deploys roles. */
export interface Authorizer {
  /** Returns `undefined` if the function is allowed this access, and otherwise the denial. */
  authorize(access: Access & { readonly instanceId: string; readonly context?: Context }): Denial | undefined;
  /**
   * Replaces the roles, with immediate effect on running instances too.
   *
   * @throws UserError for a policy that the emulator cannot evaluate. The previous roles stay in effect.
   */
  replace(roles: readonly FunctionRole[]): Promise<void>;
  roleOf(functionKey: string): FunctionRole | undefined;
}

/** @param onDenial called for each refused call. */
export function createIam(location: StackLocation, onDenial: (denial: Denial) => void): Iam & Authorizer {
  let deployed: readonly FunctionRole[] = [];
  let roles = new Map<string, FunctionRole>();
  const withheld = new Set<Access>();
  /** Caches verdicts by function, action, resource and context, because a function repeats the same few calls. */
  const verdicts = new Map<string, Verdict>();
  const used = new Map<string, Access>();
  const denied = new Map<string, Access>();

  const grants = (): readonly Access[] => deployed.flatMap(grantsOf);

  function apply(): void {
    roles = new Map(deployed.map((role) => [role.functionKey, [...withheld].reduce(withoutGrant, role)]));
    verdicts.clear();
  }

  function verdictOn(role: FunctionRole, { action, resource }: Access, context: Context): Verdict {
    const key = JSON.stringify([role.functionKey, action, resource, context]);
    return verdicts.getOrInsertComputed(key, () => evaluate(role, location, action, resource, context));
  }

  return {
    get grants() {
      return grants();
    },
    get used() {
      return [...used.values()];
    },
    get denied() {
      return [...denied.values()];
    },
    unusedGrants() {
      return grants().filter((grant) => ![...used.values()].some((access) => covers(grant, access)));
    },
    forgetAccesses() {
      used.clear();
      denied.clear();
    },
    withhold(grant) {
      withheld.add(grant);
      apply();
      return () => {
        withheld.delete(grant);
        apply();
      };
    },

    authorize({ instanceId, context = {}, ...access }) {
      const { functionKey, action, resource } = access;
      const key = JSON.stringify([functionKey, action, resource]);
      const role = roles.get(functionKey);
      const verdict = role === undefined ? 'ImplicitlyDenied' : verdictOn(role, access, context);
      if (verdict === 'Allowed') {
        used.getOrInsert(key, access);
        return undefined;
      }
      denied.set(key, access);
      const who = role === undefined ? functionKey : sessionArn(role, location);
      const why =
        verdict === 'ExplicitlyDenied'
          ? 'with an explicit deny in an identity-based policy'
          : `because no identity-based policy allows the ${action} action`;
      const message = `User: ${who} is not authorized to perform: ${action} on resource: ${resource} ${why}`;
      const denial = { ...access, instanceId, message };
      onDenial(denial);
      return denial;
    },
    async replace(next) {
      next.forEach(checkPolicies);
      deployed = next;
      apply();
    },
    roleOf: (functionKey) => roles.get(functionKey),
  };
}
