import { GetObjectCommand, type S3Client } from '@aws-sdk/client-s3';
import { nameOf } from '../../lambda/adapters/dynamodb/translate-error.ts';
import type { BodyStore } from '../../lambda/core/ports.ts';
import { withExplainedErrors } from './explain-error.ts';

/** Reads bodies that are stored in S3 because they are too large for an SQS message. */
export const createStoredBodies = (client: Pick<S3Client, 'send'>, isLocal: boolean): Pick<BodyStore, 'get'> => ({
  get: ({ bucket, key }) =>
    withExplainedErrors({ service: 's3', action: 'GetObject', resource: `bucket ${bucket}`, isLocal }, async () => {
      try {
        const { Body: body } = await client.send(new GetObjectCommand({ Bucket: bucket, Key: key }));
        return await body?.transformToByteArray();
      } catch (error) {
        if (nameOf(error) === 'NoSuchKey') return undefined;
        throw error;
      }
    }),
});
