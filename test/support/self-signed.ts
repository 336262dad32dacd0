import { createPrivateKey, type KeyObject } from 'node:crypto';
import { isIPv4 } from 'node:net';
import { generate } from 'selfsigned';

/** A self-signed certificate. It is generated at run time, so that the repository contains no private key. */
export interface SelfSigned {
  readonly certificate: string;
  readonly privateKey: KeyObject;
}

/** Generates an RSA certificate for `host`, and for the additional names and IPv4 addresses in `more`. */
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
