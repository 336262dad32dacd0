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
 * A secret with what providers have issued, by source, created empty. The template has no value and
 * asks for none to be made, so a deploy writes none: what `oncehook secret set` stored stays.
 *
 * @see https://docs.aws.amazon.com/AWSCloudFormation/latest/UserGuide/aws-resource-secretsmanager-secret.html
 */
export class IssuedSecret extends Construct {
  /** Also what every API takes as the secret's id. */
  readonly arn: string;

  constructor(scope: Construct, id: string, { settings, description }: IssuedSecretProps) {
    super(scope, id);
    // The higher construct would ask for a generated value.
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
