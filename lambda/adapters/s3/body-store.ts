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
  let loading: Promise<{ readonly s3: typeof import('./s3-client.ts'); readonly client: S3Client }> | undefined;
  const load = () => {
    loading ??= import('./s3-client.ts').then((s3) => ({
      s3,
      client: createClient(s3.S3Client, 'S3', requestTimeoutMs),
    }));
    return loading;
  };
  return {
    async put(key, bytes, bucket = bodiesBucket) {
      const { s3, client } = await load();
      try {
        await client.send(new s3.PutObjectCommand({ Bucket: bucket, Key: key, Body: bytes }));
      } catch (error) {
        throw queueUnavailable('put a body', error);
      }
      return { bucket, key };
    },
    async delete(at) {
      const { s3, client } = await load();
      try {
        await client.send(new s3.DeleteObjectCommand({ Bucket: at.bucket, Key: at.key }));
      } catch (error) {
        throw queueUnavailable('delete a body', error);
      }
    },
    async list(bucket, prefix, isLate) {
      const { s3, client } = await load();
      try {
        return await s3.listKeys(client, bucket, prefix, isLate);
      } catch (error) {
        throw queueUnavailable('list a bucket', error);
      }
    },
    async get(at) {
      const { s3, client } = await load();
      try {
        const { Body: body } = await client.send(new s3.GetObjectCommand({ Bucket: at.bucket, Key: at.key }));
        return await body?.transformToByteArray();
      } catch (error) {
        if (error instanceof Error && error.name === 'NoSuchKey') return undefined;
        throw queueUnavailable('get a body', error);
      }
    },
  };
}
