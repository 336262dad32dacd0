import { Template } from 'aws-cdk-lib/assertions';
import { expect, it } from 'vitest';
import { hours } from '../../lambda/core/time.ts';
import { readKnown } from '../../lambda/environment.ts';
import { aStack } from '../support/stack/a-stack.ts';

it.each([
  [{}, { maxAttempts: 5, defaultRetryFor: hours(20) }],
  [{ maxAttempts: 5 }, { maxAttempts: 5, defaultRetryFor: undefined }],
])('with the settings %j, the receive function and the worker get %j', (props, expected) => {
  const functions = Object.values(
    Template.fromStack(aStack({ context: props }).stack).findResources('AWS::Lambda::Function'),
  );

  const limits = functions
    .map(({ Properties }) => Properties.Environment?.Variables ?? {})
    .filter((variables) => 'ONCEHOOK_MAX_ATTEMPTS' in variables)
    .map(({ ONCEHOOK_MAX_ATTEMPTS, ONCEHOOK_DEFAULT_RETRY_FOR_MS }) =>
      readKnown({ ONCEHOOK_MAX_ATTEMPTS, ONCEHOOK_DEFAULT_RETRY_FOR_MS }),
    );

  expect(limits).toMatchObject([expected, expected]);
});
