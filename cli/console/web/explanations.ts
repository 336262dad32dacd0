export const STATUS_MEANINGS: Readonly<Record<string, string>> = {
  processed: 'The handler ran and its writes are committed.',
  superseded: 'Not applied, because a newer or equivalent event was applied first.',
  claimed: 'An attempt is running, or ended without releasing its lease.',
  failed: 'The last attempt failed. The event will be retried.',
  parked: 'Automatic retries have ended. Fix the cause, then redrive the event.',
  cleared: 'An operator cleared this event so that it can be applied again.',
  queued: 'Queued for the worker function.',
  ignored: 'No handler matched. After adding one, apply it with oncehook events backfill.',
  expired: 'Not applied, because it may be older than the dedup window.',
  discarded: 'An operator discarded this event.',
  archived: 'The inbox record has expired. Only the history remains.',
};

export const PARK_REASONS: Readonly<Record<string, string>> = {
  'max-attempts': 'Reached the maximum number of attempts',
  crashes: 'The function repeatedly crashed or timed out',
  permanent: 'Failed with a permanent error',
  receives: 'Reached the SQS receive limit',
  'retry-later-too-long': 'Postponed for more than a day',
  expired: 'May be older than the dedup window',
  'unknown-source': 'The source is no longer defined',
  'no-handler': 'No handler matches the event type',
  'body-gone': 'The stored body is missing',
  malformed: 'The payload could not be parsed',
  'ambiguous-id': 'May duplicate an event stored under an earlier ID rule',
  'stale-read': 'An item changed after a step had used it',
  'possibly-applied': 'May already be committed in PostgreSQL',
};
