import { type KeyObject, X509Certificate } from 'node:crypto';
import type { EpochMs } from '../../core/time.ts';

/**
 * Returns the RSA key of a currently valid certificate, or `undefined`. In a chain, only the first certificate is read.
 */
export function certificateKey(pem: string, now: EpochMs): KeyObject | undefined {
  try {
    const certificate = new X509Certificate(pem);
    const isValid = Date.parse(certificate.validFrom) <= now && now <= Date.parse(certificate.validTo);
    return isValid && certificate.publicKey.asymmetricKeyType === 'rsa' ? certificate.publicKey : undefined;
  } catch {
    return undefined;
  }
}

/**
 * Validates a document's URL and rebuilds it from its parsed parts, so that the URL that is fetched is the one that was
 * checked.
 *
 * @returns `undefined` unless the URL is `https` on exactly this host, with a matching path and no query, fragment or
 * credentials.
 */
export function pinnedUrl(text: string, host: string, path: RegExp): string | undefined {
  if (!URL.canParse(text)) return undefined;
  const { protocol, host: named, pathname, search, hash, username, password } = new URL(text);
  const isPlain = protocol === 'https:' && `${search}${hash}${username}${password}` === '';
  return isPlain && named === host && path.test(pathname) ? `https://${host}${pathname}` : undefined;
}
