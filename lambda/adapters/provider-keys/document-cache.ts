import { DOCUMENTS_KEY } from '../../contract.ts';
import type { BodyStore } from '../../core/ports.ts';
import { type EpochMs, epochMs } from '../../core/time.ts';

/** A certificate or a key that verified a delivery. */
export interface CachedDocument {
  /** The `name` of the document's request. */
  readonly name: string;
  readonly text: string;
  /** When it was fetched from the provider. */
  readonly readAt: EpochMs;
}

export type DocumentCache = ReturnType<typeof createDocumentCache>;

/**
 * A cache of the documents that recently verified a delivery, shared by all function instances. Errors are ignored,
 * because the provider can still be asked. The cache is one S3 object in the bodies bucket rather than an inbox row, so
 * that an unverified request never causes a DynamoDB call.
 */
export const createDocumentCache = (bucket: string, objects: BodyStore) => ({
  /** Returns an empty list if the cache is missing or unreadable. */
  async load(): Promise<readonly CachedDocument[]> {
    try {
      return decode(await objects.get({ bucket, key: DOCUMENTS_KEY }));
    } catch {
      return [];
    }
  },
  async save(documents: readonly CachedDocument[]): Promise<void> {
    const bytes = Buffer.from(JSON.stringify({ v: VERSION, documents }));
    await objects.put(DOCUMENTS_KEY, bytes).catch(() => undefined);
  },
});

const VERSION = 1;

/** @throws If the object has another format version. */
function decode(bytes: Uint8Array | undefined): readonly CachedDocument[] {
  if (bytes === undefined) return [];
  const { v, documents } = JSON.parse(Buffer.from(bytes).toString('utf8'));
  if (v !== VERSION) throw new Error(`documents of version ${v}`);
  return documents.map(({ name, text, readAt }: Readonly<Record<string, unknown>>) => ({
    name: String(name),
    text: String(text),
    readAt: epochMs(Number(readAt)),
  }));
}
