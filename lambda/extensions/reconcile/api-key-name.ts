/**
 * The name under which a source's provider API key is stored. It cannot collide with a source name, which has no colon.
 */
export const apiKeyNameOf = (source: string): string => `${PREFIX}${source}`;

/** Returns the source that an API key name belongs to, or `undefined` for any other name. */
export const sourceOfApiKeyName = (name: string): string | undefined =>
  name.startsWith(PREFIX) ? name.slice(PREFIX.length) : undefined;

const PREFIX = 'reconcile:';
