import { createPrivateKey, type KeyObject } from 'node:crypto';
import { isIPv4 } from 'node:net';
import { generate } from 'selfsigned';

/** A certificate that signs itself, made anew, so that no private key is in the repository. */
export interface SelfSigned {
  readonly certificate: string;
  readonly privateKey: KeyObject;
}

/** An RSA certificate for a host name, and for more names and IPv4 addresses. */
export async function selfSigned(
  host: string,
  validFrom: Date,
  validTo: Date,
  more: readonly string[] = [],
): Promise<SelfSigned> {
  const altNames = [host, ...more].map((name) =>
    isIPv4(name) ? { type: 7 as const, ip: name } : { type: 2 as const, value: name },
  );
  const made = await generate([{ name: 'commonName', value: host }], {
    algorithm: 'sha256',
    notBeforeDate: validFrom,
    notAfterDate: validTo,
    extensions: [
      { name: 'subjectAltName', altNames },
      { name: 'basicConstraints', cA: true, critical: true },
    ],
  });
  // Callers concatenate certificates into bundles.
  return { certificate: `${made.cert.trim()}\n`, privateKey: createPrivateKey(made.private) };
}
