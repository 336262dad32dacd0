import type { Cleanup } from '../base/cleanup.ts';
import type { Endpoints } from '../base/endpoints.ts';
import type { LogFeed } from '../functions/log-feed.ts';
import { startStacksServer } from '../services/cloudformation/stacks-server.ts';
import { startOperatorProxy } from '../services/dynamodb/operator-proxy.ts';
import { type LambdaServerDeps, startLambdaServer } from '../services/lambda/lambda-server.ts';
import { startLogsServer } from '../services/logs/logs-server.ts';
import { startMetricsServer } from '../services/monitoring/metrics-server.ts';
import type { DeployedStack } from '../stack/deployed-stack.ts';
import type { Services } from './services.ts';

export interface OperatorServicesDeps extends Pick<LambdaServerDeps, 'invoke' | 'eventSources'> {
  readonly services: Services;
  readonly logs: LogFeed;
  readonly dataDirectory: string | undefined;
  readonly stack: () => DeployedStack;
  readonly cleanup: Cleanup;
}

/**
 * Starts the services that only operators use, and returns all operator endpoints, including the services shared with
 * functions.
 */
export async function startOperatorServices(deps: OperatorServicesDeps): Promise<Endpoints> {
  const { services, logs, dataDirectory, stack, eventSources, invoke, cleanup } = deps;
  const { accessKeyId } = services.credentials;
  const target = services.endpoints.dynamodb;
  const started = {
    // Starts first, so that a damaged metrics file leaves no other server running.
    monitoring: await startMetricsServer({ accessKeyId, logs, dataDirectory, measureQueue: services.sqs.measure }),
    dynamodb: await startOperatorProxy({ accessKeyId, target, tables: () => stack().tables }),
    cloudformation: await startStacksServer({ accessKeyId, stack, outputs: () => stack().outputs() }),
    logs: await startLogsServer({ accessKeyId, logs, logGroups: () => stack().logGroups }),
    lambda: await startLambdaServer({ accessKeyId, stack, eventSources, invoke }),
  };
  for (const server of Object.values(started)) cleanup.add(() => server.close());
  return {
    ...services.endpoints,
    dynamodb: started.dynamodb.url,
    cloudformation: started.cloudformation.url,
    logs: started.logs.url,
    monitoring: started.monitoring.url,
    lambda: started.lambda.url,
  };
}
