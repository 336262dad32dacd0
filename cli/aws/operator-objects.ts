import type { S3ClientConfig } from '@aws-sdk/client-s3';
import { buildObjectStore, type ObjectStore } from '../../lambda/adapters/s3/body-store.ts';
import { once } from '../../lambda/core/once.ts';
import { withExplainedErrors } from './explain-error.ts';

export interface OperatorObjects extends ObjectStore {
  readonly bodiesBucket: string;
}

/** The S3 objects that commands use. Most need none, so the client is loaded on demand. */
export function createOperatorObjects(config: S3ClientConfig, bodiesBucket: string, isLocal: boolean): OperatorObjects {
  const load = once(async () => {
    const s3 = await import('../../lambda/adapters/s3/s3-client.ts');
    return { s3, client: new s3.S3Client(config) };
  });
  const ask = <T>(action: string, bucket: string, call: (loaded: Awaited<ReturnType<typeof load>>) => Promise<T>) =>
    withExplainedErrors({ service: 's3', action, resource: `bucket ${bucket}`, isLocal }, () => load().then(call));

  return { bodiesBucket, ...buildObjectStore(bodiesBucket, ask) };
}
