import { createPublicKey } from 'node:crypto';
import { UserError } from '../../lambda/core/user-error.ts';
import type { SourceSecretFormat } from './secret-format.ts';

/** One key or certificate. The groups are its label and its base64 lines. @see https://www.rfc-editor.org/rfc/rfc7468 */
const BLOCK = /^-----BEGIN ([A-Z0-9 ]+)-----\n([A-Za-z0-9+/=\n]+)\n-----END \1-----$/gm;

/** An Ed25519 SPKI in hex. Schemes take only the 32 bytes of the group. @see https://www.rfc-editor.org/rfc/rfc8410#section-4 */
const ED25519_SPKI = /^302a300506032b6570032100(.{64})$/;

/**
 * Converts a PEM file to the secret that a source expects. A text secret stays PEM, with line feeds and without
 * indentation. A secret in base64 or hex becomes the key's bytes in that encoding.
 *
 * @param format `undefined` if the provider is unknown.
 * @throws UserError that names the cause and never quotes the text.
 */
export function secretFromPem(text: string, format: SourceSecretFormat | undefined): string {
  if (format !== undefined && format.takesPem !== true) {
    throw rejection('This is a PEM key, but a shared secret is expected');
  }
  const pem = text
    .split(/[\r\n]/)
    .flatMap((line) => line.trim() || [])
    .join('\n');
  const blocks = [...pem.matchAll(BLOCK)];
  if (blocks.map(([block]) => block).join('\n') !== pem) {
    throw rejection('The PEM key is not complete, or has text outside its BEGIN and END lines');
  }
  if (blocks.some(([block, label = '']) => /PUBLIC KEY$|^CERTIFICATE$/.test(label) && !isReadable(block))) {
    throw rejection('The PEM key is damaged. Copy it again');
  }
  if (format === undefined || format.encoding === 'utf8') return pem;

  if (blocks.length > 1) throw rejection('The file has several PEM keys, but this source takes one for each secret');
  const der = Buffer.from(blocks[0]?.[2] ?? '', 'base64').toString('hex');
  const key = format.publicKey === 'ed25519' ? der.replace(ED25519_SPKI, '$1') : der;
  return Buffer.from(key, 'hex').toString(format.encoding);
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
