import { generateKeyPairSync, type KeyObject, sign } from 'node:crypto';
import { createSchemeSigner } from '../../../../cli/send/signer.ts';
import { toEpochSeconds } from '../../../../lambda/core/time.ts';
import { signedBytes } from '../../../../lambda/providers/engine/digest.ts';
import type { Scheme, Verification } from '../../../../lambda/providers/engine/scheme.ts';
import { T0 } from '../../../support/manual-clock.ts';
import type { VerdictCase } from '../../../support/verdict.ts';
import { PUBLIC_URL } from './delivery.ts';

/** A provider whose scheme is data, as the tests play it. */
export interface SchemeSender {
  /** Of the preset, for this one way to set it up. */
  readonly options?: object;
  readonly secret: string;
  /** As good as `secret`, but not the one that signs. */
  readonly otherSecret: string;
  /** The key text of a secret with so many key bytes; absent where keys have one length. */
  readonly secretOfBytes?: (bytes: number) => string;
  /** Where the provider signs with a private key: what it does with the bytes. */
  readonly signWith?: (message: Uint8Array) => Buffer;
  /** What of the body the scheme proves, where that is not all of it. */
  readonly proves?: 'fields' | 'nothing';
}

export const TEXT = {
  secret: 'contract secret, the first',
  otherSecret: 'contract secret, the second',
  secretOfBytes: (bytes: number): string => 'k'.repeat(bytes),
} satisfies SchemeSender;

const whsec = (bytes: number): string => `whsec_${Buffer.alloc(bytes, 7).toString('base64')}`;

export const WHSEC = {
  secret: whsec(32),
  otherSecret: whsec(33),
  secretOfBytes: whsec,
} satisfies SchemeSender;

const spki = (key: KeyObject): Buffer => key.export({ format: 'der', type: 'spki' });

/** @param write How the provider writes the 32 bytes of its public key. */
export function ed25519(write: (key: Buffer) => string): SchemeSender {
  const [first, second] = [generateKeyPairSync('ed25519'), generateKeyPairSync('ed25519')];
  const publicKey = ({ publicKey: key }: { readonly publicKey: KeyObject }) => write(spki(key).subarray(-32));
  return {
    secret: publicKey(first),
    otherSecret: publicKey(second),
    signWith: (message) => sign(undefined, message, first.privateKey),
  };
}

export function ecdsa(): SchemeSender {
  const pair = () => generateKeyPairSync('ec', { namedCurve: 'prime256v1' });
  const [first, second] = [pair(), pair()];
  return {
    secret: spki(first.publicKey).toString('base64'),
    otherSecret: spki(second.publicKey).toString('base64'),
    signWith: (message) => sign('sha256', message, first.privateKey),
  };
}

/** A delivery as it is on the wire, to {@link PUBLIC_URL}. */
export interface Sent {
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Uint8Array;
}

/** A body as the provider sends it at {@link T0}. */
export function prove({ signWith, secret }: SchemeSender, scheme: Scheme, body: Uint8Array): Sent {
  const unsigned = { id: 'msg_1', timestamp: toEpochSeconds(T0), body, url: PUBLIC_URL };
  if (signWith === undefined) return createSchemeSigner(scheme).sign(secret, unsigned);
  if (scheme.kind !== 'public-key' || scheme.header === undefined) throw new Error('no scheme for a private key');
  const { format, timestamp: time } = scheme;
  const timestamp = String(unsigned.timestamp);
  const pieces = signedBytes(scheme, { ...unsigned, timestamp });
  const signature = signWith(Buffer.concat(pieces.map((piece) => Buffer.from(piece)))).toString(scheme.encoding);
  const headers: Record<string, string> = {
    [scheme.header]: format.kind === 'versioned-list' ? `${format.version},${signature}` : signature,
  };
  if (scheme.idHeader !== undefined) headers[scheme.idHeader] = unsigned.id;
  if (typeof time?.from === 'object' && 'header' in time.from) headers[time.from.header] = timestamp;
  return { headers, body };
}

/** Asks for a verdict on the genuine delivery, or on what became of it. */
export type Verify = (changes?: Partial<VerdictCase>) => Verification;
