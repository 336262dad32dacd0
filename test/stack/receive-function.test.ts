import { describe, expect, it } from 'vitest';
import { aStack } from '../support/stack/a-stack.ts';
import { lambda } from '../support/stack/template.ts';

const functionOf = (context: Readonly<Record<string, unknown>> = {}) =>
  lambda(aStack({ context }).template, 'Receive').Properties;

describe('the receive function', () => {
  it('runs Node 26 on arm64', () => {
    expect(functionOf()).toMatchObject({ Runtime: 'nodejs26.x', Architectures: ['arm64'], Handler: 'index.handler' });
  });

  it.each([{}, { receiveTimeoutSeconds: '3' }, { receiveTimeoutSeconds: 29 }])(
    'times out before the HTTP API does, with %j',
    (context) => {
      const { Timeout } = functionOf(context);

      expect(Timeout).toBe(Number(context.receiveTimeoutSeconds ?? 10));
      expect(Timeout).toBeLessThan(30);
    },
  );
});
