import { DynamoDBClient } from '@aws-sdk/client-dynamodb';
import { getSchemaSerdePlugin } from '@smithy/core/schema';
import { once } from '../../core/once.ts';
import { clientLimits } from '../client-limits.ts';
import { readPlainJson } from './plain-json.ts';

/** Ample for DynamoDB, which normally responds in single-digit milliseconds. */
const REQUEST_TIMEOUT_MS = 1000;

/** A client tuned for the functions. The document client requires `cacheMiddleware: false`. */
export function createDynamoClient({ cacheMiddleware = true } = {}): DynamoDBClient {
  const client = new DynamoDBClient({
    ...clientLimits(REQUEST_TIMEOUT_MS),
    cacheMiddleware,
  });
  // The SDK would rebuild its user agent from a dozen settings for every request.
  client.middlewareStack.remove('getUserAgentMiddleware');
  client.middlewareStack.add(
    (next) => (args) => {
      Object(args.request).headers['user-agent'] = 'aws-sdk-js oncehook';
      return next(args);
    },
    { step: 'build' },
  );
  // The logger middleware walks the whole request whenever a condition fails, as it does for each duplicate, and then
  // logs nothing.
  client.middlewareStack.remove('loggerMiddleware');
  // The SDK would otherwise create a signer for each request, copying all its settings.
  client.config.signer = once(client.config.signer);
  narrowSerdeSettings(client);
  readPlainJson(client.config);
  return client;
}

/** Reinstalls the SDK's serializer and deserializer with only the settings they use, which they copy for each request. */
function narrowSerdeSettings({ config, middlewareStack }: DynamoDBClient): void {
  const { protocol, endpoint, streamCollector } = config;
  if (protocol === undefined) return;
  middlewareStack.use(getSchemaSerdePlugin({ protocol, endpoint, streamCollector } as never));
  // The plugin has also given these settings to the protocol, which needs the others and does not copy them.
  protocol.setSerdeContext(config);
}
