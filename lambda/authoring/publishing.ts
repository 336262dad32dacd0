/**
 * The interface between the declarations and `publish`. The implementation is attached to the handler, so that programs
 * which do not publish do not bundle it.
 */

/** The `oncehookPublishing` property of a handler that `publish` created. */
export interface Publishing {
  /** The keys that it uses from the construct's `targets` prop. */
  readonly targets: readonly string[];
}

/** Returns `undefined` for any other handler. */
export const publishingOf = (handler: unknown): Publishing | undefined =>
  typeof handler === 'function' ? Reflect.get(handler, 'oncehookPublishing') : undefined;

/** The targets that some of the handlers publish to, or `undefined` if none publishes. */
export function targetsOf(handlers: readonly unknown[]): readonly string[] | undefined {
  const targets = handlers.flatMap((handler) => publishingOf(handler)?.targets ?? []);
  return targets.length === 0 ? undefined : [...new Set(targets)];
}

/** Whether a key of the `targets` prop is valid. It also names the target's step. */
export const isTargetName = (name: unknown): name is string =>
  typeof name === 'string' && /^[A-Za-z0-9][\w-]{0,39}$/.test(name);
