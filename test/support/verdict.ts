import type { DocumentRequest, DocumentResult } from '../../lambda/core/document.ts';
import type { EpochMs } from '../../lambda/core/time.ts';
import type { CodeScheme } from '../../lambda/providers/engine/code-scheme.ts';
import type { Scheme, Verification } from '../../lambda/providers/engine/scheme.ts';
import { verifySignature } from '../../lambda/providers/engine/signature.ts';
import { T0 } from './manual-clock.ts';

/** The input for a signature verification. Omitted fields get defaults. */
export interface VerdictCase {
  readonly method?: string | undefined;
  readonly url?: string | undefined;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body: string | Uint8Array;
  readonly secrets: readonly string[];
  readonly at?: EpochMs;
  readonly toleranceSeconds?: number;
  /** Returns the certificate or key that the provider publishes. */
  readonly publish?: ((request: DocumentRequest) => DocumentResult) | undefined;
}

/** Verifies a request as the receiver does, and returns the verdict and the documents that were requested. */
export function verdictOf(
  scheme: Scheme | CodeScheme,
  { method = 'POST', url = '', headers = {}, body, secrets, at = T0, toleranceSeconds, publish }: VerdictCase,
): { readonly verdict: Verification; readonly asked: readonly DocumentRequest[] } {
  const request = { method, url, headers, body: Buffer.from(body) };
  const asked: DocumentRequest[] = [];
  if (scheme.kind !== 'code')
    return { verdict: verifySignature(scheme, request, secrets, at, toleranceSeconds), asked };
  const documents = new Map<string, DocumentResult>();
  for (let rounds = 0; rounds < 5; rounds += 1) {
    const verdict = scheme.verify({
      request,
      secrets,
      now: at,
      toleranceSeconds,
      documentOf: ({ name }) => documents.get(name),
    });
    if (verdict.kind !== 'document-needed') return { verdict, asked };
    asked.push(verdict.document);
    documents.set(verdict.document.name, publish?.(verdict.document) ?? { kind: 'absent' });
  }
  throw new Error('no verdict');
}

export const VERIFIED = { kind: 'verified', secretIndex: 0 } as const;
export const rejected = (reason: string) => ({ kind: 'rejected', reason }) as const;
