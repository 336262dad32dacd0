import { assertNever } from '../../core/assert-never.ts';
import { readPublicKey } from './public-key.ts';
import type { SecretFormat } from './scheme.ts';

/**
 * Whether a secret is usable, and if not, why. It is safe to print, because it reveals nothing about the secret's
 * value.
 */
export type SecretVerdict = 'usable' | 'empty' | 'undecodable' | 'too_short';

/**
 * Decodes a configured secret into key bytes. Decoding is strict: base64 must be canonical and padded, hex must have an
 * even number of digits, and text must be well-formed Unicode. A lenient decoder would drop unknown characters, so two
 * different secrets, or a secret and a mistyped one, could become the same key.
 *
 * A public key must be of the kind that the format specifies. The key's length is checked by {@link examineSecret}, not
 * here.
 *
 * @returns `undefined` for an empty, blank or undecodable secret, which must never verify anything.
 */
export function decodeSecret(format: SecretFormat, secret: string): Uint8Array | undefined {
  const text = withoutPrefix(format, secret);
  if (text.trim() === '') return undefined;
  const key = decodeText(encodingOf(format, secret), text);
  const isNoPublicKey = key !== undefined && format.publicKey !== undefined && !readPublicKey(format.publicKey, key);
  return isNoPublicKey ? undefined : key;
}

/** Every key that a secret may stand for. Empty if it is unusable. */
export function keysOf(format: SecretFormat, secret: string): readonly Uint8Array[] {
  const key = decodeSecret(format, secret);
  if (key === undefined) return [];
  const base64 = format.alsoBase64 === true ? /^(?:whsec_)?([A-Za-z0-9+/]{2,})={0,2}$/.exec(secret)?.[1] : undefined;
  return base64 === undefined ? [key] : [key, Buffer.from(base64, 'base64')];
}

/** Validates a secret before it is stored. Unlike verification, it also enforces the format's minimum key length. */
export function examineSecret(format: SecretFormat, secret: string): SecretVerdict {
  if (withoutPrefix(format, secret).trim() === '') return 'empty';
  const key = decodeSecret(format, secret);
  if (key === undefined) return 'undecodable';
  return key.byteLength < format.minKeyBytes ? 'too_short' : 'usable';
}

const withoutPrefix = ({ stripPrefix }: SecretFormat, secret: string): string =>
  stripPrefix !== undefined && secret.startsWith(stripPrefix) ? secret.slice(stripPrefix.length) : secret;

const encodingOf = ({ encoding, stripPrefix, unprefixed }: SecretFormat, secret: string): SecretFormat['encoding'] =>
  stripPrefix !== undefined && secret.startsWith(stripPrefix) ? encoding : (unprefixed ?? encoding);

function decodeText(encoding: SecretFormat['encoding'], text: string): Uint8Array | undefined {
  switch (encoding) {
    case 'utf8':
      return text.isWellFormed() ? Buffer.from(text, 'utf8') : undefined;
    case 'base64':
      return decodeExactly(text, 'base64');
    case 'hex':
      return decodeExactly(text.toLowerCase(), 'hex');
    default:
      return assertNever(encoding);
  }
}

/**
 * Decodes strictly. Node's decoders skip invalid characters, so the text is valid only if re-encoding reproduces it.
 */
export function decodeExactly(text: string, encoding: 'base64' | 'hex'): Uint8Array | undefined {
  const key = Buffer.from(text, encoding);
  return key.toString(encoding) === text ? key : undefined;
}
