import { describe, expect, it } from 'vitest';
import { aStack, CORE } from '../support/stack/a-stack.ts';
import { onlyResource } from '../support/stack/template.ts';

const { template } = aStack(CORE);
const { Properties: bucket } = onlyResource(template, 'AWS::S3::Bucket', 'Retries');

describe('the bodies bucket', () => {
  it('blocks public access through policies and ACLs', () => {
    expect(bucket.PublicAccessBlockConfiguration).toEqual({
      BlockPublicAcls: true,
      BlockPublicPolicy: true,
      IgnorePublicAcls: true,
      RestrictPublicBuckets: true,
    });
    expect(bucket.OwnershipControls).toEqual({ Rules: [{ ObjectOwnership: 'BucketOwnerEnforced' }] });
  });

  it('is encrypted by S3', () => {
    expect(bucket.BucketEncryption).toEqual({
      ServerSideEncryptionConfiguration: [{ ServerSideEncryptionByDefault: { SSEAlgorithm: 'AES256' } }],
    });
  });

  it('denies requests without TLS, and grants nothing in its bucket policy', () => {
    expect(onlyResource(template, 'AWS::S3::BucketPolicy', 'Retries').Properties.PolicyDocument.Statement).toEqual([
      expect.objectContaining({
        Effect: 'Deny',
        Action: 's3:*',
        Principal: { AWS: '*' },
        Condition: { Bool: { 'aws:SecureTransport': 'false' } },
      }),
    ]);
  });

  it('deletes a body after 30 days and an incomplete upload after one, and keeps no versions', () => {
    expect(bucket.LifecycleConfiguration.Rules).toEqual([
      { ExpirationInDays: 30, AbortIncompleteMultipartUpload: { DaysAfterInitiation: 1 }, Status: 'Enabled' },
    ]);
    expect(bucket.VersioningConfiguration).toBeUndefined();
  });

  it.each([
    ['prod', 'RetainExceptOnCreate', 'Retain'],
    ['dev', 'Delete', 'Delete'],
  ])('in stage %s has the deletion policy %s', (stage, ...policies) => {
    const found = onlyResource(aStack({ context: { ...CORE.context, stage } }).template, 'AWS::S3::Bucket', 'Retries');

    expect([found.DeletionPolicy, found.UpdateReplacePolicy]).toEqual(policies);
  });

  it('has no auto-delete function that could delete every body', () => {
    template.resourceCountIs('Custom::S3AutoDeleteObjects', 0);
  });
});
