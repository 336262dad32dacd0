import { once } from '../../core/once.ts';
import type { BodyStore } from '../../core/ports.ts';
import type { StoredBody } from '../../core/queue/envelope.ts';
import { queueUnavailable } from '../queue-unavailable.ts';
import { createClient } from '../sdk-client.ts';
import type { S3Client } from './s3-client.ts';

/** A {@link BodyStore} that also serves the buckets of history and of parked work. */
export interface ObjectStore extends BodyStore {
  /** @param bucket Defaults to the bodies bucket. */
  put(key: string, bytes: Uint8Array, bucket?: string): Promise<StoredBody>;
  /** Succeeds if the object does not exist. */
  delete(at: StoredBody): Promise<void>;
  /** Every key with this prefix. It stops after the page at which `isLate` returns true. */
  list(bucket: string, prefix: string, isLate?: () => boolean): Promise<readonly string[]>;
}

/**
 * Stores bodies in S3 if they are too large for a message, or shared by many events. The S3 client is loaded on first
 * use, because many deployments never need it and it would be the largest part of the bundle.
 *
 * @param requestTimeoutMs Use a shorter timeout where a provider is waiting for a response.
 * @see https://docs.aws.amazon.com/AWSSimpleQueueService/latest/SQSDeveloperGuide/sqs-managing-large-messages.html
 */
export function createBodyStore(bodiesBucket: string, requestTimeoutMs = 3000): ObjectStore {
  const load = once(async () => {
    const s3 = await import('./s3-client.ts');
    return { s3, client: createClient(s3.S3Client, 'S3', requestTimeoutMs) };
  });
  return buildObjectStore(bodiesBucket, async (action, _bucket, call) =>
    call(await load()).catch((error: unknown) => Promise.reject(queueUnavailable(DOING[action], error))),
  );
}

const DOING = {
  GetObject: 'get a body',
  PutObject: 'put a body',
  DeleteObject: 'delete a body',
  ListBucket: 'list a bucket',
};

/** Runs one request with the S3 client, and translates its error. */
type AskS3 = <T>(
  action: keyof typeof DOING,
  bucket: string,
  call: (loaded: { s3: typeof import('./s3-client.ts'); client: S3Client }) => Promise<T>,
) => Promise<T>;

export const buildObjectStore = (bodiesBucket: string, ask: AskS3): ObjectStore => ({
  put: (key, bytes, bucket = bodiesBucket) =>
    ask('PutObject', bucket, async ({ s3, client }) => {
      await client.send(new s3.PutObjectCommand({ Bucket: bucket, Key: key, Body: bytes }));
      return { bucket, key };
    }),
  delete: ({ bucket, key }) =>
    ask('DeleteObject', bucket, async ({ s3, client }) => {
      await client.send(new s3.DeleteObjectCommand({ Bucket: bucket, Key: key }));
    }),
  list: (bucket, prefix, isLate) =>
    ask('ListBucket', bucket, ({ s3, client }) => s3.listKeys(client, bucket, prefix, isLate)),
  get: ({ bucket, key }) =>
    ask('GetObject', bucket, async ({ s3, client }) => {
      try {
        const { Body: body } = await client.send(new s3.GetObjectCommand({ Bucket: bucket, Key: key }));
        return await body?.transformToByteArray();
      } catch (error) {
        if (error instanceof Error && error.name === 'NoSuchKey') return undefined;
        throw error;
      }
    }),
});
