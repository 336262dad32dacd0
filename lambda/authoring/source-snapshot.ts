/**
 * A source definition as JSON. The construct stores it in the template's metadata, so that the CLI can operate a deployment
 * without loading the application.
 */
import { UserError } from '../core/user-error.ts';
import type { Source } from './define-sources.ts';

/** Raise it when an older CLI would misread a snapshot. That CLI then falls back to the application's code. */
const VERSION = 2;

/** The placeholder that is stored instead of each function, so that the CLI knows that the option was set. */
const CODE = '$code';

/** The key of a receiver's snapshots in the template's `Metadata` section. */
export const snapshotsKey = (receiver: string): string => `Oncehook${receiver}Sources`;

/** Encodes a source. Handshakes, and URLs with a password or a query, are omitted because they may contain credentials. */
export function encodeSource(source: Source): string {
  const { placeholder: _placeholder, fingerprint: _fingerprint, ...provider } = source.provider;
  const snapshot = {
    ...source,
    v: VERSION,
    provider: { ...provider, handshake: undefined, secretFields: undefined, requiresId: undefined },
    publicUrl: /[@?]/.test(source.publicUrl ?? '') ? undefined : source.publicUrl,
    rules: [...source.rules.keys()],
    repairs: source.repairs && [...source.repairs].map(([name, rules]) => [name, [...rules.keys()]]),
    ordered: [...source.rules].flatMap(([type, { order }]) => (order === undefined ? [] : type)),
    forwarded: [...source.rules].flatMap(([type, { isForwarded }]) => (isForwarded === true ? type : [])),
  };
  return toAscii(JSON.stringify(snapshot, (_key, value) => (typeof value === 'function' ? CODE : value)));
}

/** Escapes JSON for a template, because CloudFormation returns non-ASCII characters as question marks. */
export const toAscii = (json: string): string =>
  json.replaceAll(/[^ -~]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);

/** Decodes a source, or returns `undefined` for an unknown format. Its functions throw. */
export function decodeSource(json: string): Source | undefined {
  try {
    const { v, rules, repairs, ordered, forwarded, ...source } = JSON.parse(json, (_key, value) =>
      value === CODE ? requireCode : value,
    );
    if (v !== VERSION) return undefined;
    const order = { resource: requireCode, sequence: requireCode };
    const ruleOf = (type: string) => ({
      handle: requireCode,
      ...(ordered.includes(type) && { order }),
      ...(forwarded.includes(type) && { isForwarded: true }),
    });
    const repairOf = ([name, types]: [string, string[]]) =>
      [name, new Map(types.map((type) => [type, { handle: requireCode }]))] as const;
    return {
      ...source,
      rules: new Map(rules.map((type: string) => [type, ruleOf(type)])),
      ...(repairs !== undefined && { repairs: new Map(repairs.map(repairOf)) }),
    };
  } catch {
    return undefined;
  }
}

function requireCode(): never {
  throw new UserError("This needs the source's code. Run the command in your project, or pass --entry FILE.");
}
