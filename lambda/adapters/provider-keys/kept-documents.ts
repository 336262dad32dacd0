import { DOCUMENTS_KEY } from '../../contract.ts';
import type { BodyStore } from '../../core/ports.ts';
import { type EpochMs, epochMs } from '../../core/time.ts';

/** A certificate or a key that verified a delivery. */
export interface KeptDocument {
  /** As of the request for it. */
  readonly name: string;
  readonly text: string;
  /** When its provider gave it. */
  readonly readAt: EpochMs;
}

export type KeptDocuments = ReturnType<typeof createKeptDocuments>;

/**
 * Where every instance finds what verified something lately. Whatever goes wrong there, a provider can still be asked.
 * One object beside the bodies, and no row of the inbox: what is not proven yet must not cost DynamoDB a call.
 */
export const createKeptDocuments = (bucket: string, objects: BodyStore) => ({
  /** Empty when there are none, or none that can be had. */
  async load(): Promise<readonly KeptDocument[]> {
    try {
      return decode(await objects.get({ bucket, key: DOCUMENTS_KEY }));
    } catch {
      return [];
    }
  },
  async save(documents: readonly KeptDocument[]): Promise<void> {
    const bytes = Buffer.from(JSON.stringify({ v: VERSION, documents }));
    await objects.put(DOCUMENTS_KEY, bytes).catch(() => undefined);
  },
});

const VERSION = 1;

/** @throws for what is not of this version. */
function decode(bytes: Uint8Array | undefined): readonly KeptDocument[] {
  if (bytes === undefined) return [];
  const { v, documents } = JSON.parse(Buffer.from(bytes).toString('utf8'));
  if (v !== VERSION) throw new Error(`documents of version ${v}`);
  return documents.map(({ name, text, readAt }: Readonly<Record<string, unknown>>) => ({
    name: String(name),
    text: String(text),
    readAt: epochMs(Number(readAt)),
  }));
}
