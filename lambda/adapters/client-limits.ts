import { collectWithin, OneShotSha256 } from './client-tuning.ts';

/**
 * For every client of the SDK: time-outs, which it has none of by itself, so that a silent server costs seconds and not the
 * invocation; and one repetition inside the SDK. What comes after that is ours to decide, who know how much time is left.
 */
export const clientLimits = (requestTimeoutMs: number) => ({
  maxAttempts: 2,
  sha256: OneShotSha256,
  streamCollector: collectWithin(requestTimeoutMs),
  requestHandler: { connectionTimeout: 700, requestTimeout: requestTimeoutMs, throwOnRequestTimeout: true },
});
