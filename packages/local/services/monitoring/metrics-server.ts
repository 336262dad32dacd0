import type { LogFeed } from '../../functions/log-feed.ts';
import { targetActionOf } from '../../gateway/protocols/json-service.ts';
import { describeMonitoringError, monitoringResponse } from '../../gateway/protocols/monitoring.ts';
import { type ServiceServer, startServiceServer } from '../../gateway/protocols/service-server.ts';
import { recordOf } from '../../stack/template/template.ts';
import type { SqsServer } from '../sqs/sqs-server.ts';
import { getMetricData } from './get-metric-data.ts';
import type { Metric, MetricValue } from './metric.ts';
import { openMetricStore } from './metric-store.ts';

export interface MetricsServerDeps {
  readonly accessKeyId: string;
  readonly logs: Pick<LogFeed, 'subscribe'>;
  /** The folder in which custom metrics outlast this run. */
  readonly dataDirectory?: string | undefined;
  readonly measureQueue: SqsServer['measure'];
}

/**
 * Serves CloudWatch's `GetMetricData`. Custom metrics come from embedded metric format log lines, and a queue's depth
 * and age from its current messages. All other metrics have no data points.
 */
export function startMetricsServer({
  accessKeyId,
  logs,
  dataDirectory,
  measureQueue,
}: MetricsServerDeps): Promise<ServiceServer> {
  const readCustom = openMetricStore(logs, dataDirectory);

  async function valuesOf(metric: Metric): Promise<readonly MetricValue[]> {
    return metric.namespace === 'AWS/SQS' ? ofQueue(metric) : readCustom(metric);
  }

  async function ofQueue({ name, dimensions }: Metric): Promise<readonly MetricValue[]> {
    const { QueueName: queueName, ...others } = dimensions;
    if (queueName === undefined || Object.keys(others).length > 0) return [];
    const value = await measureQueue(queueName, name);
    return value === undefined ? [] : [{ atMs: Date.now(), value }];
  }

  return startServiceServer({
    accessKeyId,
    describeError: describeMonitoringError,
    async handle(request) {
      const action = targetActionOf(request);
      if (action !== 'GetMetricData')
        return {
          code: 'UnknownOperationException',
          message: `the local emulator does not support ${action} of CloudWatch`,
        };
      const found = await getMetricData(recordOf(JSON.parse(request.body.toString('utf8'))), valuesOf);
      return isError(found) ? found : monitoringResponse(found);
    },
  });
}

const isError = (found: object): found is { readonly code: string; readonly message: string } => 'code' in found;
