/** The parts of the S3 client that Oncehook uses. They are bundled into a separate file, which is loaded on demand. */
import { paginateListObjectsV2, type S3Client } from '@aws-sdk/client-s3';

export { DeleteObjectCommand, GetObjectCommand, PutObjectCommand, S3Client } from '@aws-sdk/client-s3';

export async function listKeys(
  client: S3Client,
  Bucket: string,
  Prefix: string,
  isLate?: () => boolean,
): Promise<readonly string[]> {
  const keys: string[] = [];
  for await (const { Contents = [] } of paginateListObjectsV2({ client }, { Bucket, Prefix })) {
    keys.push(...Contents.flatMap(({ Key }) => Key ?? []));
    if (isLate?.() === true) break;
  }
  return keys;
}
