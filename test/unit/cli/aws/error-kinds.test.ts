import { expect, it } from 'vitest';
import { explainError, isAccessDenied, needsPolicy, wasThrottled } from '../../../../cli/aws/explain-error.ts';
import { UserError } from '../../../../lambda/core/user-error.ts';

const BLOCKED = 'with an explicit deny in a service control policy';

const explained = (name: string, message = '') =>
  explainError(
    { service: 'dynamodb', action: 'GetItem', resource: 'table inbox', isLocal: false },
    Object.assign(new Error(message), { name }),
  );

const verdictsOn = (error: unknown) => [isAccessDenied(error), wasThrottled(error)];

it.each([
  ['AccessDeniedException', '', [true, false]],
  ['AccessDeniedException', BLOCKED, [true, false]],
  ['AccessDenied', 'MultiFactorAuthentication failed', [false, false]],
  ['ThrottlingException', '', [false, true]],
  ['InternalServerError', '', [false, false]],
])('classifies %s %j regardless of the printed message', async (name, message, verdicts) => {
  const error = explained(name, message);
  const lookalike = new UserError(error.message);

  error.message = 'Reworded.';

  expect(verdictsOn(error)).toEqual(verdicts);
  expect(
    verdictsOn(
      await Promise.reject(error)
        .catch(needsPolicy('SelfTestPolicyArn'))
        .catch((thrown) => thrown),
    ),
  ).toEqual(verdicts);
  expect(verdictsOn(lookalike)).toEqual([false, false]);
});

it('names another policy only if attaching one would help', () => {
  const rethrow = needsPolicy('SelfTestPolicyArn');

  expect(() => rethrow(explained('AccessDeniedException'))).toThrow(/table inbox.*SelfTestPolicyArn/);
  expect(() => rethrow(explained('AccessDeniedException', BLOCKED))).toThrow('service control policy');
});
