import type { S3ClientConfig } from '@aws-sdk/client-s3';
import type { ObjectStore } from '../../lambda/adapters/s3/body-store.ts';
import { once } from '../../lambda/core/once.ts';
import { withExplainedErrors } from './explain-error.ts';

/** The S3 objects that history commands use. Most need none, so the client is loaded on demand. */
export function createHistoryObjects(config: S3ClientConfig, bodiesBucket: string, isLocal: boolean): ObjectStore {
  const load = once(async () => {
    const [s3, { createStoredBodies }] = await Promise.all([
      import('../../lambda/adapters/s3/s3-client.ts'),
      import('./stored-bodies.ts'),
    ]);
    const client = new s3.S3Client(config);
    return { s3, client, stored: createStoredBodies(client, isLocal) };
  });
  const ask = <T>(action: string, bucket: string, call: () => Promise<T>): Promise<T> =>
    withExplainedErrors({ service: 's3', action, resource: `bucket ${bucket}`, isLocal }, call);

  return {
    get: async (at) => (await load()).stored.get(at),
    async put(key, bytes, bucket = bodiesBucket) {
      const { s3, client } = await load();
      await ask('PutObject', bucket, () =>
        client.send(new s3.PutObjectCommand({ Bucket: bucket, Key: key, Body: bytes })),
      );
      return { bucket, key };
    },
    async delete({ bucket, key }) {
      const { s3, client } = await load();
      await ask('DeleteObject', bucket, () => client.send(new s3.DeleteObjectCommand({ Bucket: bucket, Key: key })));
    },
  };
}
