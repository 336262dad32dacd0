import { Tokenization } from 'aws-cdk-lib';

/**
 * For the names and values of a function's variables together.
 *
 * @see https://docs.aws.amazon.com/lambda/latest/dg/gettingstarted-limits.html
 */
export const MAX_VARIABLE_BYTES = 4096;

/**
 * What is sure to be measured of variables: their JSON, as Lambda shows it when it refuses one. What only the deploy knows,
 * such as the name of a table, counts for nothing.
 *
 * @see https://github.com/github-aws-runners/terraform-aws-github-runner/issues/3594
 */
export const variableBytes = (variables: Readonly<Record<string, string>>): number =>
  Buffer.byteLength(
    Tokenization.reverseString(JSON.stringify(variables))
      .mapTokens({ mapToken: () => '' })
      .join({ join: (left, right) => `${left}${right}` }),
  );
