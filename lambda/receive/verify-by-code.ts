/**
 * Verifies a delivery with a scheme that is implemented in code. A synchronous scheme can request a certificate or key,
 * and is called again once it has been fetched.
 */
import type { ProviderDocuments } from '../adapters/provider-keys/provider-documents.ts';
import type { Source } from '../authoring/define-sources.ts';
import type { DocumentRequest, DocumentResult } from '../core/document.ts';
import type { InboundRequest } from '../core/event.ts';
import type { Invocation } from '../core/ports.ts';
import type { CodeScheme } from '../providers/engine/code-scheme.ts';
import { type CodeVerdict, runAsyncVerifier } from './verify-async.ts';

/**
 * The most certificates or keys that one verification may fetch: one for each of two secrets, and one spare for each.
 */
const MAX_DOCUMENTS = 4;

export async function verifyByCode(
  documents: ProviderDocuments,
  source: Source,
  scheme: CodeScheme,
  request: InboundRequest,
  signedBytes: Uint8Array,
  secrets: readonly string[],
  invocation: Pick<Invocation, 'signal'> = new AbortController(),
): Promise<CodeVerdict> {
  const fetched = new Map<string, DocumentResult>();
  let last: DocumentRequest | undefined;
  const [base = ''] = (source.publicUrl ?? '').split('?');
  const url = request.query === '' ? base : `${base}?${request.query}`;
  const input = {
    request: { method: request.method, url, headers: request.headers, body: signedBytes },
    secrets,
    now: request.receivedAt,
    toleranceSeconds: source.toleranceSeconds,
  };
  if (scheme.verifyAsync !== undefined)
    return runAsyncVerifier(scheme.verifyAsync, { ...input, signal: invocation.signal });
  while (fetched.size < MAX_DOCUMENTS) {
    const verdict = scheme.verify({ ...input, documentOf: ({ name }) => fetched.get(name) });
    if (verdict.kind === 'verified' && last !== undefined) await documents.keep(last);
    if (verdict.kind !== 'document-needed') return verdict;

    last = verdict.document;
    const result = await documents.read(last, request.sender);
    if (result.kind === 'unavailable') return { kind: 'key-unavailable', reason: result.reason };
    fetched.set(last.name, result);
  }
  return { kind: 'key-unavailable', reason: 'the scheme requested too many keys or certificates' };
}
