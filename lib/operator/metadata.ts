import type { Construct } from 'constructs';
import type { Parts } from '../parts.ts';

export interface MetadataProps extends Parts {
  /** The user's module, if the functions are made with the construct. */
  readonly entry: string | undefined;
  /** Files that the functions are made of, if they are made with the construct. */
  readonly inputs: readonly string[];
}

/**
 * Writes into the manifest, under the path of `scope`, what the receiver is made of. Local AWS finds it by this entry and
 * goes by it; a deploy does not look at it, and the template has none of it.
 */
export function addMetadata(scope: Construct, props: MetadataProps): void {
  const { settings, sources, path, entry, inputs, storage, secret, deliveries, reconciliation } = props;
  const { queues: eventsQueues } = props.retries;
  const { queues: outboxQueues } = props.outbox;
  scope.node.addMetadata('oncehook', {
    v: 1,
    sources,
    path,
    entry,
    inputs,
    secrets: settings.secrets,
    tables: {
      ...Object.fromEntries(storage.userTables.map(({ key, table }) => [key, table.tableName])),
      inbox: storage.inbox.tableName,
      outbox: storage.outbox.tableName,
      sequences: storage.sequences.tableName,
    },
    queues: {
      events: eventsQueues.events.queueUrl,
      eventsDlq: eventsQueues.deadLetters.queueUrl,
      outbox: outboxQueues.outbox.queueUrl,
      outboxDlq: outboxQueues.deadLetters.queueUrl,
      ...(deliveries !== undefined && {
        deliveries: deliveries.queues.deliveries.queueUrl,
        deliveriesDlq: deliveries.queues.deadLetters.queueUrl,
      }),
    },
    buckets: { bodies: eventsQueues.bodies.bucketName },
    signingSecret: secret.arn,
    apiKeys: reconciliation?.apiKeys.arn,
    metricNamespace: settings.metricNamespace,
  });
}
