import middy from '@middy/core';
import type { Context } from 'aws-lambda';
import { startInvocation } from '../adapters/system.ts';
import type { Serve } from '../function-parts.ts';

/**
 * Makes the handler that Lambda calls.
 *
 * Answering early when time runs out is switched off: an answer would freeze a handler that is still running, and a
 * later invocation would thaw it; and for a queue or a stream it would delete what nobody has worked through. Lambda
 * kills the handler instead, and its lease ends.
 */
export const serve = <Answer>(
  answer: Serve<Answer>,
  telemetry: { readonly setRequestId: (requestId: string) => void },
) =>
  middy({ timeoutEarlyInMillis: 0 })
    .before(({ context }) => telemetry.setRequestId(context.awsRequestId))
    .handler(async (event: unknown, context: Context): Promise<Answer> => {
      const invocation = startInvocation(context.getRemainingTimeInMillis());
      try {
        return await answer(event, invocation);
      } finally {
        invocation.end();
      }
    });
