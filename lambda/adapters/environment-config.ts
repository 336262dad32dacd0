import { once } from '../core/once.ts';

/** Describes where an SDK client looks up one setting. */
interface Selectors<Value> {
  readonly environmentVariableSelector: (variables: NodeJS.ProcessEnv, options?: object) => Value | undefined;
  readonly default: Value | (() => Value | Promise<Value>);
}

/**
 * Replaces the SDK's `loadConfig` in the bundles. The original searches the environment and then the files in `~/.aws`,
 * creating and catching an error for each miss. Lambda has no such files, so this version reads only the environment.
 * Like the original, it caches the value, because a client reads most settings on every request.
 */
export const loadConfig = <Value>(
  { environmentVariableSelector: select, default: otherwise }: Selectors<Value>,
  options?: object,
) =>
  once(
    async (): Promise<Value> =>
      select(process.env, options) ?? (otherwise instanceof Function ? otherwise() : otherwise),
  );
