import { DescribeEventBusCommand, EventBridgeClient } from '@aws-sdk/client-eventbridge';
import { GetQueueAttributesCommand, SQSClient } from '@aws-sdk/client-sqs';
import { nameOf } from '../../lambda/adapters/dynamodb/translate-error.ts';
import type { TargetsOutput } from '../../lambda/contract.ts';
import { clientConfig, type DeploymentTarget } from './deployment-target.ts';
import { type AwsRequest, attachPolicy, explainError } from './explain-error.ts';

/** A target of `publish`, as its stack describes it. */
export interface InspectedTarget {
  readonly name: string;
  /** Its kind with its ARN or URL, for messages. */
  readonly resource: string;
  /** The ARN, if it is a bus. */
  readonly bus?: string;
  /**
   * `ungrantedKey` is the KMS key of a queue for which the stack names none.
   *
   * @throws UserError if AWS does not say whether the target exists.
   */
  describe(): Promise<'missing' | { readonly ungrantedKey?: string | undefined }>;
}

/** The key policy of the AWS managed key allows the whole account. */
const AWS_MANAGED_KEY = /(^|:)alias\/aws\/sqs$/;

export function createTargetInspection(account: DeploymentTarget, targets: TargetsOutput): readonly InspectedTarget[] {
  const events = new EventBridgeClient(clientConfig(account, 'events'));
  // Keeps the configured endpoint, which the SDK would otherwise replace with the host of the queue's URL.
  const sqs = new SQSClient({ ...clientConfig(account, 'sqs'), useQueueUrlAsEndpoint: false });

  return Object.entries(targets).map(([name, target]) => {
    if ('bus' in target) {
      const resource = `bus ${target.bus}`;
      const describe = () =>
        events
          .send(new DescribeEventBusCommand({ Name: target.bus }))
          .then(() => ({}), missingOrThrow({ service: 'events', action: 'DescribeEventBus', resource }));
      return { name, resource, bus: target.bus, describe };
    }
    const resource = `queue ${target.queue}`;
    const describe = () =>
      sqs.send(new GetQueueAttributesCommand({ QueueUrl: target.queue, AttributeNames: ['KmsMasterKeyId'] })).then(
        ({ Attributes: { KmsMasterKeyId: key = '' } = {} }) => ({
          ungrantedKey: key === '' || target.hasKey === true || AWS_MANAGED_KEY.test(key) ? undefined : key,
        }),
        missingOrThrow({ service: 'sqs', action: 'GetQueueAttributes', resource }),
      );
    return { name, resource, describe };
  });
}

const missingOrThrow =
  (request: Omit<AwsRequest, 'isLocal'>) =>
  (error: unknown): 'missing' => {
    if (/ResourceNotFoundException|QueueDoesNotExist|NonExistentQueue/.test(nameOf(error))) return 'missing';
    throw explainError({ ...request, isLocal: false, howToGrant: attachPolicy('TargetsPolicyArn') }, error);
  };
