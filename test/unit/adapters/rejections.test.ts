/** What is logged if DynamoDB or SQS rejects one of Oncehook's own requests as invalid. */
import { describe, expect, it, vi } from 'vitest';
import { translateError } from '../../../lambda/adapters/dynamodb/translate-error.ts';
import { createMessageVisibility } from '../../../lambda/adapters/sqs/message-visibility.ts';
import { sendBatch } from '../../../lambda/adapters/sqs/send-batch.ts';
import { createSendRetries } from '../../../lambda/adapters/sqs/send-retries.ts';
import { systemClock } from '../../../lambda/adapters/system.ts';
import { seconds } from '../../../lambda/core/time.ts';
import { defineSources, hmac } from '../../../lambda/oncehook.ts';
import { SHOP } from '../../support/flows/a-receiver.ts';
import { createTestSystem } from '../../support/history/test-system.ts';
import { sdkError } from '../../support/protocol.ts';

const UNAVAILABLE = [503, '{"outcome":"store-unavailable","eventId":"e1"}'];
const INVALID = 'One or more parameter values were invalid';

it("a rejected claim logs DynamoDB's reason, while the provider gets only a fixed word", async () => {
  const h = await createTestSystem({ isOff: true });
  const message = `${INVALID}: Type mismatch for key id expected: N actual: S`;
  h.stage.intercept(() => ({ before: sdkError('ValidationException', { message }) }));

  const response = await h.deliver('e1');

  expect([response.statusCode, response.body]).toEqual(UNAVAILABLE);
  expect(h.logged).toContainEqual(expect.objectContaining({ error: `claim: ValidationException: ${message}` }));
});

it.each([
  ['The provided key element does not match the schema', ''],
  [`${INVALID}: Missing the key resource in the item`, ''],
  [`${INVALID}: Input collection`, ' [cus_7, cus_7] contains duplicates.'],
  ['Invalid UpdateExpression: Attribute name is a reserved keyword; reserved keyword', ': status'],
  ['The parameter cannot be converted to a numeric value', ': cus_7'],
  ['1 validation error detected: Value', " 'cus_7' at 'key' failed to satisfy constraint"],
  [
    '1 validation error detected: Invalid UpdateExpression: Two document paths overlap with each other; must remove or rewrite one of these paths; path one',
    ': [cus_7], path two: [cus_7, plan]',
  ],
  [`1 validation error detected: ${INVALID}: Input collection`, ' [cus_7, cus_7] contains duplicates.'],
  ['1 validation error detected: The parameter cannot be converted to a numeric value', ': cus_7'],
  ['1 validation error detected: Invalid UpdateExpression: Syntax error; token', ': "cus_7", near: "SET cus_7"'],
])('any other request logs %j, without %j', (kept, rest) => {
  const error = sdkError('ValidationException', { message: kept + rest });

  expect(translateError(error, 'lock').message).toBe(`lock: ValidationException: ${kept}`);
});

describe.each([
  ['Value cus_7 for parameter MessageGroupId is invalid.', 'parameter MessageGroupId'],
  ['Value parameter Ada for parameter DelaySeconds is invalid.', 'parameter DelaySeconds'],
  ['The request must contain the parameter MessageGroupId.', 'parameter MessageGroupId'],
  ['Reason: Message must be shorter than 1024 bytes.', 'must be shorter than 1024 bytes'],
  ['The request include parameter that is not valid for this queue type', 'not valid for this queue type'],
  ['Something about cus_7', undefined],
])("of SQS's %j, the log has only %j", (message, error) => {
  const rejection = sdkError('InvalidParameterValue', { message, $fault: 'client' });

  it('for a queued event, while the provider gets only a fixed word', async () => {
    const sources = defineSources({ later: { provider: hmac(SHOP), process: 'queued', on: { paid: async () => {} } } });
    const h = await createTestSystem({ isOff: true, sources });
    h.queues.before = () => {
      throw rejection;
    };

    const response = await h.deliver('e1', 'paid', {}, 'later');

    expect([response.statusCode, response.body]).toEqual(UNAVAILABLE);
    expect(h.logged).toContainEqual(expect.objectContaining({ reason: 'InvalidParameterValue', error }));
    expect(JSON.stringify(h.logged)).not.toMatch(/cus_7|Ada/);
  });

  it('for an entry of a batch', async () => {
    const warn = vi.fn();
    const send = async () => ({ Failed: [{ Id: '0', SenderFault: true, Code: rejection.name, Message: message }] });
    const { sqs } = createSendRetries({ sqs: { send }, clock: systemClock, telemetry: { warn } });

    const results = await sendBatch(sqs, 'url', [{ MessageBody: 'a' }]);

    expect(results).toEqual([{ kind: 'not-sent', reason: error ? `${rejection.name}: ${error}` : rejection.name }]);
    expect(warn.mock.lastCall?.[1]).toMatchObject({ error });
  });

  it('for the delay of a message', async () => {
    const warn = vi.fn();
    const visibility = createMessageVisibility({ send: () => Promise.reject(rejection) }, 'url', { warn });

    await visibility.hide(Object({ messageId: 'm1' }), seconds(1));

    expect(warn.mock.lastCall?.[1]).toMatchObject({ error });
  });
});
