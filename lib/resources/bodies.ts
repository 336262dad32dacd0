import { Duration } from 'aws-cdk-lib';
import { BlockPublicAccess, Bucket, BucketEncryption, type IBucket, ObjectOwnership } from 'aws-cdk-lib/aws-s3';
import { Construct, type IConstruct } from 'constructs';
import { acknowledge, acknowledgeWildcard } from './acknowledge.ts';
import { durabilityOf } from './durability.ts';
import type { PartProps } from './part-props.ts';

/** The 14 days of the events queue, the 14 of its DLQ, and two to spare: a body outlives the messages that name it, unless somebody puts one back to work at its end. */
const KEPT = Duration.days(30);

/** Parts of an upload that never ended are no body of any event. */
const UNFINISHED_KEPT = Duration.days(1);

/**
 * The bucket for bodies that are too large for a message: the message has a pointer, the object the raw bytes.
 *
 * CloudFormation deletes no bucket that has objects. Emptying it is left to a person: the function that CDK would
 * deploy for it could delete every object of the bucket at any time.
 */
export class Bodies extends Construct {
  readonly bucket: IBucket;

  constructor(scope: Construct, id: string, { settings }: Pick<PartProps, 'settings'>) {
    super(scope, id);

    const bucket = new Bucket(this, 'Bucket', {
      blockPublicAccess: BlockPublicAccess.BLOCK_ALL,
      objectOwnership: ObjectOwnership.BUCKET_OWNER_ENFORCED,
      encryption: BucketEncryption.S3_MANAGED,
      enforceSSL: true,
      versioned: false,
      lifecycleRules: [{ expiration: KEPT, abortIncompleteMultipartUploadAfter: UNFINISHED_KEPT }],
      removalPolicy: durabilityOf(settings).removalPolicy,
    });
    this.bucket = bucket;

    acknowledge(bucket, {
      id: 'AwsSolutions-S1',
      reason:
        'The functions that use it log each event. Access logs would need a ' +
        'second bucket, which keeps the names of the objects for longer than the objects themselves.',
    });
  }
}

/** Acknowledges that a role or policy covers every object of the bucket. */
export const acknowledgeObjects = (policy: IConstruct, bucket: IBucket): void =>
  acknowledgeWildcard(
    policy,
    bucket.arnForObjects('*'),
    'Object keys are content hashes, which are not known in advance.',
  );
