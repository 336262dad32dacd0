import { createPublicKey } from 'node:crypto';
import { describeClearMistake } from '../../lambda/core/pasted-value.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import { FIRST_PEM_LINE } from '../../lambda/providers/engine/secret-problems.ts';
import { trimPasted } from '../base/pasted-text.ts';
import type { SourceSecretFormat } from './secret-format.ts';

/** One key or certificate. The groups are its label and its base64 text. @see https://www.rfc-editor.org/rfc/rfc7468 */
const BLOCK = /-----BEGIN ([A-Z0-9 ]+)-----([A-Za-z0-9+/=\s]+)-----END \1-----/g;

/** The start of a BEGIN or END line, even if it is URL-encoded or an editor has replaced its hyphens. */
const BOUNDARY = /\p{Pd}{3}(?:BEGIN|END)[\s%+]/u;

/** Text that has only the characters of PEM keys, and so is not a value that contains one. */
const ONLY_PEM = /^\p{Pd}+BEGIN [\p{Pd}A-Za-z0-9+/=\s]+$/u;

/** The name before a value in a .env, YAML or JSON file. */
const NAME = /^\s*(?:export\s+|set\s+|\$env:)?"?[A-Za-z_][\w.-]*"?\s*[=:]\s*(?:[|>][+-]?)?/;

/** The labels of the blocks that `createPublicKey` can read. */
const READABLE = /PUBLIC KEY$|^CERTIFICATE$|^(?:RSA |EC )?PRIVATE KEY$/;

/** An Ed25519 SPKI in hex. Schemes take only the 32 bytes of the group. @see https://www.rfc-editor.org/rfc/rfc8410#section-4 */
const ED25519_SPKI = /^302a300506032b6570032100(.{64})$/;

/**
 * Converts a pasted PEM key to the secret that a source expects. A text secret stays PEM, with line feeds and without
 * indentation. A secret in base64 or hex becomes the key's bytes in that encoding.
 *
 * @param format `undefined` if the provider is unknown.
 * @returns `undefined` if the text is not a PEM key, or is one line that a verifier may need as it is.
 * @throws UserError that names the cause and never quotes the text.
 */
export function secretFromPem(
  text: string,
  format: SourceSecretFormat | undefined,
  isVerbatim: boolean,
): string | undefined {
  if (!BOUNDARY.test(text)) return undefined;
  const isText = format === undefined || format.encoding === 'utf8';
  const plain = unescaped(text);
  if (!/[\r\n]/.test(text)) {
    // A verifier may parse a line such as `id:key`. A lone BEGIN line gets its own message later.
    const mayBeCompound = isText && !ONLY_PEM.test(plain) && describeClearMistake(text) === undefined;
    if (isVerbatim || mayBeCompound || FIRST_PEM_LINE.test(text)) return undefined;
  }
  if (format !== undefined && format.takesPem !== true) {
    throw rejection('This is a PEM key, but a shared secret is expected');
  }
  const value = trimPasted(plain.replace(NAME, '').replace(/[,;]\s*$/, ''));
  const blocks = [...value.matchAll(BLOCK)].map(([, label = '', base64 = '']) => ({ label, base64 }));
  if (blocks.length === 0 || value.replaceAll(BLOCK, '').trim() !== '') {
    throw rejection('The PEM key is not complete, or has text outside its BEGIN and END lines');
  }
  if (blocks.some((block) => READABLE.test(block.label) && !isReadable(encodeBlock(block)))) {
    throw rejection('The PEM key is damaged. Copy it again');
  }
  if (isText) return blocks.map(encodeBlock).join('\n');

  if (blocks.length > 1) throw rejection('The file has several PEM keys, but this source takes one for each secret');
  const der = Buffer.from(blocks[0]?.base64 ?? '', 'base64').toString('hex');
  const key = format.publicKey === 'ed25519' ? der.replace(ED25519_SPKI, '$1') : der;
  return Buffer.from(key, 'hex').toString(format.encoding);
}

/** Describes a secret that {@link secretFromPem} left as one line. Completes "The secret …". */
export const describeEmbeddedKey = (secret: string): string | undefined =>
  BOUNDARY.test(secret) && !secret.includes('\n')
    ? 'contains a PEM key with other text, which works only if your verifier extracts the key'
    : undefined;

/** Undoes the escapes of JSON and .env files, and removes invisible characters. PEM has no backslashes of its own. */
const unescaped = (text: string): string =>
  text
    .replaceAll(/\\+u([0-9a-f]{4})/gi, (_escape, code: string) => String.fromCharCode(Number.parseInt(code, 16)))
    .replaceAll(/\\+[rnt]/g, '\n')
    .replaceAll(/\\+\//g, '/')
    .replaceAll(/\p{Cf}/gu, '')
    .replaceAll(/\p{Zs}/gu, ' ');

/** Keeps the lines of a block, or restores them if they were joined. */
function encodeBlock({ label, base64 }: { readonly label: string; readonly base64: string }): string {
  const lines = base64.match(/\s/.test(base64.trim()) ? /\S+/g : /\S{1,64}/g) ?? [];
  return [`-----BEGIN ${label}-----`, ...lines, `-----END ${label}-----`].join('\n');
}

function isReadable(pem: string): boolean {
  try {
    createPublicKey(pem);
    return true;
  } catch {
    return false;
  }
}

const rejection = (cause: string): UserError => new UserError(`${cause}. Nothing was changed.`);
