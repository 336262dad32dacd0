import { SQSClient } from '@aws-sdk/client-sqs';
import { clientLimits } from '../client-limits.ts';

/** @param requestTimeoutMs Use a shorter timeout where a provider is waiting for a response. */
export const createSqsClient = (requestTimeoutMs = 3000): SQSClient => new SQSClient(clientLimits(requestTimeoutMs));
