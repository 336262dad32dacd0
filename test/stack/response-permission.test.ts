import { expect, it } from 'vitest';
import type { DynamoStage } from '../support/dynamodb-stage.ts';
import { aForwardingHistory } from '../support/history/a-forwarding-history.ts';
import { createTestSystem, isHistoryCall } from '../support/history/test-system.ts';
import { aStack } from '../support/stack/a-stack.ts';
import { resourcesOfType } from '../support/stack/template.ts';

/** Denies the history requests that the stack's operator policy does not allow. */
function useOperatorPolicy(stage: DynamoStage): void {
  const resources = JSON.stringify(
    resourcesOfType(aStack({ context: { history: true } }).template, 'AWS::IAM::ManagedPolicy'),
  );
  const allowed: string[] = JSON.parse(/"dynamodb:Attributes":(\[.*?\])/.exec(resources)?.[1] ?? '');
  stage.intercept((call) => {
    const { ProjectionExpression, ExpressionAttributeNames = {} } = Object(call.input);
    const isAllowed =
      ProjectionExpression !== undefined &&
      Object.values<string>(ExpressionAttributeNames).every((name) => allowed.includes(name));
    const denied = Object.assign(new Error('denied'), { name: 'AccessDeniedException' });
    return isHistoryCall(call) && !isAllowed ? { before: denied } : undefined;
  });
}

it("the operator policy denies showing a route's response body, and the error names the payload policy", async () => {
  const h = await aForwardingHistory((response) => response.writeHead(500).end('canary'));
  useOperatorPolicy(h.stage);

  const metadata = await h.run('events show e1 --json');
  const bodies = await h.run('events show e1 --responses');

  expect(metadata.printed.join()).toContain('"status":500');
  expect(bodies).toMatchObject({ code: 1, notes: expect.stringContaining('HistoryPayloadPolicyArn') });
  expect(JSON.stringify([metadata, bodies])).not.toContain('canary');
});

it('the operator policy denies showing effects, and the error names the payload policy', async () => {
  const h = await createTestSystem({ effects: true });
  await h.deliver('e1');
  useOperatorPolicy(h.stage);

  expect(await h.run('events show e1')).toMatchObject({ code: 0 });
  expect(await h.run('events show e1 --effects')).toMatchObject({
    code: 1,
    printed: [],
    notes: expect.stringContaining('HistoryPayloadPolicyArn'),
  });
});
