import type { DynamoDBClient } from '@aws-sdk/client-dynamodb';
import { createReadRecords } from '../adapters/dynamodb/read-records.ts';
import type { ObjectStore } from '../adapters/s3/body-store.ts';
import { fieldsOf } from '../core/unknown-value.ts';
import type { Environment } from '../environment.ts';
import type { Serve } from '../function-parts.ts';
import { DLQ_NAMES } from '../keep/dead-letter.ts';
import { type KeepDeps, keep, review } from '../keep/keep.ts';
import { createParkedStore } from '../keep/parked-store.ts';
import type { BatchResponse } from '../work/process-batch.ts';
import { queueNameOf, readMessages } from '../work/read-messages.ts';

export interface KeepParts extends Pick<KeepDeps, 'clock' | 'log'> {
  readonly dynamodb: Pick<DynamoDBClient, 'send'>;
  readonly objects: ObjectStore;
}

/** Creates the keeper. Its Lambda event is a batch of one DLQ, or else the schedule's. */
export function createKeepFunction(config: Environment<'keep'>, parts: KeepParts): Serve<BatchResponse | undefined> {
  const deps: KeepDeps = {
    ...parts,
    store: createParkedStore(parts.objects, config.parkedBucket),
    bodiesBucket: config.bodiesBucket,
    readRows: createReadRecords(parts.dynamodb, config.inboxTable),
  };
  const queues = DLQ_NAMES.filter((name) => config[`${name}DlqUrl`] !== undefined);
  return async (event) => {
    if (fieldsOf(event)['Records'] === undefined) return void (await review(deps, queues));
    const queue = DLQ_NAMES.find((name) => config[`${name}DlqUrl`]?.endsWith(`/${queueNameOf(event)}`));
    if (queue === undefined) throw new TypeError('expected an event of a dead-letter queue');
    return keep(deps, queue, readMessages(event));
  };
}
