import { CloudFormationClient, DescribeStacksCommand, GetTemplateSummaryCommand } from '@aws-sdk/client-cloudformation';
import { nameOf } from '../../lambda/adapters/dynamodb/translate-error.ts';
import { type EpochMs, epochMs } from '../../lambda/core/time.ts';
import { oneLine, UserError } from '../../lambda/core/user-error.ts';
import { explainError, withExplainedErrors } from './explain-error.ts';

type Config = ConstructorParameters<typeof CloudFormationClient>[0];

interface Stack {
  readonly outputs: Readonly<Record<string, string>>;
  readonly accountId: string | undefined;
  readonly createdAt: EpochMs | undefined;
  /** When the last update started. */
  readonly updatedAt: EpochMs | undefined;
  /** Reads the template's `Metadata` section. */
  readMetadata(): Promise<unknown>;
}

/**
 * Describes a CloudFormation stack.
 *
 * @throws UserError when the stack does not exist or cannot be read.
 * @see https://docs.aws.amazon.com/AWSCloudFormation/latest/APIReference/API_DescribeStacks.html
 */
export async function readStack(config: Config, stack: string): Promise<Stack> {
  const client = new CloudFormationClient(config ?? {});
  const call = { service: 'cloudformation', resource: `stack ${stack}`, isLocal: false } as const;
  const described = await client.send(new DescribeStacksCommand({ StackName: stack })).catch((error: unknown) => {
    // CloudFormation has no error code for a missing stack.
    if (nameOf(error) === 'ValidationError' && /does not exist/.test(oneLine(error))) return undefined;
    throw explainError({ ...call, action: 'DescribeStacks' }, error);
  });
  const found = described?.Stacks?.[0];
  if (found === undefined) {
    throw new UserError(`Stack "${stack}" was not found in this account and Region. Check --stack and --region.`);
  }
  return {
    outputs: Object.fromEntries(
      (found.Outputs ?? []).map(({ OutputKey: id = '', OutputValue: value = '' }) => [id, value]),
    ),
    accountId: found.StackId?.split(':')[4],
    createdAt: found.CreationTime === undefined ? undefined : epochMs(found.CreationTime.getTime()),
    updatedAt: found.LastUpdatedTime === undefined ? undefined : epochMs(found.LastUpdatedTime.getTime()),
    readMetadata: () =>
      withExplainedErrors({ ...call, action: 'GetTemplateSummary' }, async () => {
        const { Metadata: json = '{}' } = await client.send(new GetTemplateSummaryCommand({ StackName: stack }));
        return JSON.parse(json);
      }),
  };
}
