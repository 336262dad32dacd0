import { CfnSecret } from 'aws-cdk-lib/aws-secretsmanager';
import { Construct } from 'constructs';
import type { Settings } from '../config/settings.ts';
import { acknowledge } from './acknowledge.ts';
import { durabilityOf } from './durability.ts';

export interface IssuedSecretProps {
  readonly settings: Settings;
  readonly description: string;
}

/**
 * A secret for credentials that providers issue, by source. It is created empty. The template neither contains nor
 * generates a value, so a deployment never overwrites what `oncehook secret set` stored.
 *
 * @see https://docs.aws.amazon.com/AWSCloudFormation/latest/UserGuide/aws-resource-secretsmanager-secret.html
 */
export class IssuedSecret extends Construct {
  /** The secret's ARN, which Secrets Manager also accepts as its ID. */
  readonly arn: string;

  constructor(scope: Construct, id: string, { settings, description }: IssuedSecretProps) {
    super(scope, id);
    // The L2 `Secret` construct would generate a value.
    const secret = new CfnSecret(this, 'Secret', { description });
    secret.applyRemovalPolicy(durabilityOf(settings).removalPolicy);
    this.arn = secret.ref;

    acknowledge(secret, {
      id: 'AwsSolutions-SMG4',
      reason:
        'The values are issued by the webhook providers; only there can they be rotated. Two at a time are accepted.',
    });
  }
}
