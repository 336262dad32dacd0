import { BlockPublicAccess, Bucket, BucketEncryption, type IBucket, ObjectOwnership } from 'aws-cdk-lib/aws-s3';
import type { Construct } from 'constructs';
import type { Settings } from '../config/settings.ts';
import { acknowledge } from './acknowledge.ts';
import { durabilityOf } from './durability.ts';

/** Adds the bucket of parked work. */
export function addParkedBucket(scope: Construct, id: string, settings: Settings): IBucket {
  const whyNoLogs =
    'The keeper reads it every minute, so access logs would mostly record that. CloudTrail data events cover it.';
  return addLastingBucket(scope, id, settings, whyNoLogs);
}

/** Adds a private bucket. Nothing in it expires, and it has no versions, which would keep erased payloads. */
export function addLastingBucket(scope: Construct, id: string, settings: Settings, whyNoLogs: string): IBucket {
  const bucket = new Bucket(scope, id, {
    blockPublicAccess: BlockPublicAccess.BLOCK_ALL,
    objectOwnership: ObjectOwnership.BUCKET_OWNER_ENFORCED,
    encryption: BucketEncryption.S3_MANAGED,
    enforceSSL: true,
    versioned: false,
    removalPolicy: durabilityOf(settings).removalPolicy,
  });
  acknowledge(bucket, { id: 'AwsSolutions-S1', reason: whyNoLogs });
  return bucket;
}
