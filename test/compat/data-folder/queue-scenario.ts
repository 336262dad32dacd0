/** What the recorder of a folder with full queues shares with its test. */
import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { S3 } from '@aws-sdk/client-s3';
import type { LocalAws } from '../../../packages/local/emulator/local-aws.ts';
import { startLocalAws } from '../../../packages/local/emulator/start-local-aws.ts';
import { createVariantStack } from '../../support/variant/variant-stack.ts';
import { OPTIONS } from './scenario.ts';

/** It has a folder for each release that changed the format of the queues' file. */
export const RECORDINGS: string = join(import.meta.dirname, '../../golden/data-folder');

export const QUEUES = ['events', 'outbox', 'eventsDlq'] as const;

/** What the emulator held when it was stopped. */
export interface Contents {
  readonly atMs: number;
  readonly messages: Readonly<Record<string, readonly { readonly MessageId: string; readonly Body: string }[]>>;
  readonly objects: Readonly<Record<string, string>>;
}

export const startOn = (dataDirectory: string): Promise<LocalAws> =>
  startLocalAws({
    ...OPTIONS,
    context: { ...OPTIONS.context, history: 'true' },
    stack: (run) => createVariantStack({ ...run, entry: join(import.meta.dirname, 'queue-sources.ts') }),
    dataDirectory,
  });

/** The SHA-256 of each S3 object, by its bucket and key. */
export async function hashObjects({ endpoints, region, credentials, buckets }: LocalAws): Promise<Contents['objects']> {
  const s3 = new S3({ endpoint: endpoints.s3, region, credentials: { ...credentials }, forcePathStyle: true });
  const hashes: Record<string, string> = {};
  for (const Bucket of Object.values(buckets)) {
    for (const { Key } of (await s3.listObjectsV2({ Bucket })).Contents ?? []) {
      const bytes = await (await s3.getObject({ Bucket, Key })).Body?.transformToByteArray();
      hashes[`${Bucket}/${Key}`] = createHash('sha256')
        .update(bytes ?? '')
        .digest('hex');
    }
  }
  return hashes;
}
