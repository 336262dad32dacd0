/** Powertools Idempotency around each entry of a batch, all at once. Like Oncehook's, its handler does nothing. */
import { createHmac, timingSafeEqual } from 'node:crypto';
import { IdempotencyConfig, makeIdempotent } from '@aws-lambda-powertools/idempotency';
import { DynamoDBPersistenceLayer } from '@aws-lambda-powertools/idempotency/dynamodb';
import type { ApiEvent } from '../sides/payment.ts';

const config = new IdempotencyConfig({});

const handleOnce = makeIdempotent(async (_id: string): Promise<void> => {}, {
  persistenceStore: new DynamoDBPersistenceLayer({ tableName: 'seen' }),
  config,
});

export async function handler(
  { headers, body }: ApiEvent,
  context: Parameters<typeof config.registerLambdaContext>[0],
): Promise<{ readonly statusCode: number }> {
  config.registerLambdaContext(context);
  const own = createHmac('sha256', process.env['SIGNING_SECRET'] ?? '').update(body);
  if (!timingSafeEqual(own.digest(), Buffer.from(headers['x-signature'] ?? '', 'hex'))) return { statusCode: 401 };
  const entries: readonly { readonly id: string }[] = JSON.parse(body);
  await Promise.all(entries.map(({ id }) => handleOnce(id)));
  return { statusCode: 200 };
}
