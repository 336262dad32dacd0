import type { Source } from '../../authoring/define-sources.ts';
import { matchesType } from '../../core/wildcard.ts';
import { typesAt } from '../../providers/engine/read-location.ts';
import type { Endpoint, Period, ProviderApi, SentEvent } from './apis/provider-api.ts';
import type { Coverage } from './coverage.ts';
import type { ProviderClient } from './provider-client.ts';

/** The provider's report on an event's delivery to the source. */
export type DeliveryReport = 'acknowledged' | 'unacknowledged' | 'unknown' | 'before-endpoint';

export interface ListedEvent extends SentEvent {
  /** The endpoint to which the event would be resent. */
  readonly endpoint: Endpoint;
  /** All of the source's endpoints that subscribe to the event. */
  readonly subscribers: readonly Endpoint[];
  readonly delivery: DeliveryReport;
}

interface Listing extends Pick<Coverage, 'checked'> {
  readonly source: Source;
  readonly api: ProviderApi;
  readonly client: Pick<ProviderClient, 'get'>;
  /** The account's endpoints that deliver elsewhere. */
  readonly others: readonly Endpoint[];
}

/** Lists the events that the checked endpoints subscribe to, newest first. Pages are fetched on demand. */
export async function* listEvents(listing: Listing, period: Period): AsyncIterable<ListedEvent> {
  const { source, api, client, checked, others } = listing;
  const types = [...new Set(checked.flatMap((endpoint) => endpoint.types))];
  const redelivered = new Set<string | undefined>();
  const newestStatus = new Map<string | undefined, number | undefined>();
  for (let path: string | undefined = api.firstPage({ id: checked[0].id, types }, period); path !== undefined;) {
    const page = api.readPage(await client.get(path), period);
    for (const { deliveryId, pendingEndpoints, failedStatus } of page.redeliveries ?? []) {
      if (pendingEndpoints === 0) redelivered.add(deliveryId);
      if (!newestStatus.has(deliveryId)) newestStatus.set(deliveryId, failedStatus);
    }
    for (const event of page.events) {
      const eventTypes = typesAt(source.provider, event.headers, event.body);
      const subscribes = (each: Endpoint): boolean =>
        each.isConnect !== true &&
        each.types.some((key) => key === '*' || eventTypes.some((type) => matchesType(key, type)));
      // A list that belongs to one endpoint holds every event that was sent to it, regardless of its current
      // subscriptions.
      const own = api.endpoint.kind === 'named' ? checked : checked.filter(subscribes);
      const [endpoint] = own;
      if (endpoint === undefined) continue;
      const isRedelivered = redelivered.has(event.deliveryId);
      yield {
        ...event,
        endpoint,
        subscribers: own,
        failedStatus: newestStatus.has(event.deliveryId) ? newestStatus.get(event.deliveryId) : event.failedStatus,
        delivery: isRedelivered ? 'acknowledged' : reportOf(event, own, others.filter(subscribes)),
      };
    }
    path = page.next;
  }
}

/** Identifies an event's subscribers. Each endpoint has its own secret, so one can fail while another works. */
export const routeOf = ({ subscribers }: ListedEvent): string => subscribers.map(({ id }) => id).join();

function reportOf(
  { sentAt, pendingEndpoints }: SentEvent,
  own: readonly Endpoint[],
  others: readonly Endpoint[],
): DeliveryReport {
  const existed = ({ createdAt }: Endpoint): boolean => createdAt === undefined || createdAt <= sentAt;
  if (!own.some(existed)) return 'before-endpoint';
  if (pendingEndpoints === 0) return 'acknowledged';
  // The provider counts pending endpoints across the whole account, so the count proves a failed delivery to this
  // source only if every endpoint is pending.
  return (pendingEndpoints ?? 0) >= [...own, ...others].filter(existed).length ? 'unacknowledged' : 'unknown';
}

/**
 * Describes a difference between the API versions of the list and an endpoint. An `id` function could then compute a
 * different ID from the listed body, and the wrong inbox record would be checked.
 */
export function versionProblemOf(
  { source, api: { title } }: Pick<Listing, 'source' | 'api'>,
  { apiVersion: listed, subscribers }: ListedEvent,
): string | undefined {
  const other = subscribers.find(({ apiVersion = listed }) => apiVersion !== listed);
  if (source.id === undefined || listed === undefined || other === undefined) return undefined;
  const remedy =
    other.isDisabled === true
      ? 'If another has replaced it, delete that disabled endpoint.'
      : 'Use one version for the account and the endpoint.';
  return `${title} lists events in API version ${listed}, but ${other.id} receives ${other.apiVersion}, so the source's id function may return different IDs. ${remedy}`;
}
