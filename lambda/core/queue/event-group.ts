/**
 * Chooses the message group of an event in the events queue.
 *
 * SQS does not give groups turns. It demotes only a group that has over a tenth of the load. If every tenant had its own
 * group, a source with many busy tenants would have none that qualifies, and its backlog would delay every other source.
 * So a message has its source's group, unless its tenant is busy enough to delay the other tenants.
 *
 * @see https://docs.aws.amazon.com/AWSSimpleQueueService/latest/SQSDeveloperGuide/sqs-fair-queues-detailed.html
 */
import type { Envelope } from './envelope.ts';

/** A tenant is busy if it has this many of a source's recent events. That is twice the share at which SQS demotes it. */
const BUSY_EVENTS = 10;
const RECENT_EVENTS = 50;

const groupOf = ({ source, wait }: Envelope, isBusy: boolean): string =>
  isBusy && wait?.tenant !== undefined ? `${source}#${wait.tenant}` : source;

/** The group of a waiting message. A slot shows that its tenant is beyond its rate limit. */
export const waitingGroupOf = (envelope: Envelope): string => groupOf(envelope, envelope.wait?.slot !== undefined);

/** Creates a function that returns the group of an event's first message. It remembers each source's recent tenants. */
export function createFirstGroups(): (envelope: Envelope) => string {
  const recentOf = new Map<string, readonly (string | undefined)[]>();
  return (envelope) => {
    const tenant = envelope.wait?.tenant;
    const recent = [...(recentOf.get(envelope.source) ?? []), tenant].slice(-RECENT_EVENTS);
    recentOf.set(envelope.source, recent);
    return groupOf(envelope, recent.filter((each) => each === tenant).length >= BUSY_EVENTS);
  };
}
