import type { OperatorObjects } from '../../cli/aws/operator-objects.ts';
import type { BodyStore } from '../../lambda/core/ports.ts';
import { CONFIG } from './config.ts';
import { trackRequest } from './pending-requests.ts';

/** Creates an in-memory S3 that serves as both a `BodyStore` and an `ObjectStore`, and exposes its contents by key. */
export function createMemoryBodies(): {
  readonly bodies: BodyStore;
  readonly objects: OperatorObjects;
  /** The buckets of bodies and of history. */
  readonly stored: Map<string, Uint8Array>;
  /** The bucket of parked work. */
  readonly kept: Map<string, Uint8Array>;
} {
  const [stored, kept] = [new Map<string, Uint8Array>(), new Map<string, Uint8Array>()];
  const keysIn = (bucket: string) => (bucket === CONFIG.parkedBucket ? kept : stored);
  const objects: OperatorObjects = {
    bodiesBucket: 'bodies',
    put(key, bytes, bucket = 'bodies') {
      keysIn(bucket).set(key, bytes);
      return trackRequest('PutObject', Promise.resolve({ bucket, key }));
    },
    get: ({ bucket, key }) => trackRequest('GetObject', Promise.resolve(keysIn(bucket).get(key))),
    delete: ({ bucket, key }) => trackRequest('DeleteObject', Promise.resolve(void keysIn(bucket).delete(key))),
    list(bucket, prefix) {
      const keys = [...keysIn(bucket).keys()].filter((key) => key.startsWith(prefix));
      return trackRequest('ListObjectsV2', Promise.resolve(keys.sort()));
    },
  };
  return { stored, kept, objects, bodies: objects };
}
