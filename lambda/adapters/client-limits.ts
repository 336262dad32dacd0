import { collectWithin, OneShotSha256 } from './client-tuning.ts';

/**
 * The options for every AWS SDK client. The SDK has no default timeouts, so an unresponsive server would otherwise use
 * up the whole invocation. The SDK retries once. Further retries are left to Oncehook, which knows how much time
 * remains.
 */
export const clientLimits = (requestTimeoutMs: number) => ({
  maxAttempts: 2,
  sha256: OneShotSha256,
  streamCollector: collectWithin(requestTimeoutMs),
  requestHandler: { connectionTimeout: 700, requestTimeout: requestTimeoutMs, throwOnRequestTimeout: true },
});
