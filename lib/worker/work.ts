import { Duration } from 'aws-cdk-lib';
import { EventSourceMapping, RecursiveLoop } from 'aws-cdk-lib/aws-lambda';
import type { Construct } from 'constructs';
import { WORKER_PROTOCOL } from '../../lambda/contract.ts';
import { writeEnvironment } from '../../lambda/environment.ts';
import { acknowledgeObjects } from '../resources/bodies.ts';
import { FunctionWithRole } from '../resources/function-with-role.ts';
import { workGrants } from '../resources/grants.ts';
import type { FunctionProps } from '../resources/part-props.ts';
import type { EventsQueues } from './events-queues.ts';

/**
 * One event an invocation: an attempt has the whole time, and a handler that takes its process down takes no other
 * event along. With one there is no window to wait in for more.
 */
const BATCH_SIZE = 1;

/** The function that applies events of the events queue. They were verified before they were queued. */
export class WorkFunction extends FunctionWithRole {
  /** The ID of the mapping that `oncehook pause` disables. */
  readonly mappingId: string;

  constructor(scope: Construct, id: string, { settings, storage, queues }: FunctionProps<EventsQueues>) {
    super(scope, id, {
      settings,
      bundle: 'work',
      description: 'Oncehook: processes and retries queued events',
      timeout: Duration.seconds(settings.workTimeoutSeconds),
      memoryMb: settings.workMemoryMb,
      // An event that is put off becomes a new message of the queue that calls this function. Lambda takes that for a
      // runaway after about 16 rounds and would call it no more; ours ends with the day that an event may be put off.
      // https://docs.aws.amazon.com/lambda/latest/dg/invocation-recursion.html
      recursiveLoop: RecursiveLoop.ALLOW,
      runsHandlers: true,
      environment: writeEnvironment('work', { ...settings, ...storage.environment, ...queues.environment }),
      grants: workGrants(storage, queues),
    });
    acknowledgeObjects(this.role, queues.bodies);

    this.lambda.addEnvironment(WORKER_PROTOCOL.variable, String(WORKER_PROTOCOL.version));

    const mapping = new EventSourceMapping(this, 'Events', {
      target: this.lambda,
      eventSourceArn: queues.events.queueArn,
      batchSize: BATCH_SIZE,
      // A message that is to stay is named in the answer. An error would keep it too, and count as one of the function.
      reportBatchItemFailures: true,
      // In place of reserved concurrency, which the quota of a new account does not allow.
      maxConcurrency: settings.workConcurrency,
    });
    this.mappingId = mapping.eventSourceMappingId;
  }
}
