import type { PreparedDelivery } from './prepare-delivery.ts';
import type { DeliveryResponse } from './response.ts';

export interface Sending {
  readonly url: string;
  readonly times: number;
  readonly delivery: PreparedDelivery;
}

/** The length of the longest outcome, `store-unavailable`. */
const OUTCOME_WIDTH = 17;

/** Prints a line per response and then a summary, as a table or as JSON. */
export function beginReport({ url, times, delivery }: Sending, asJson: boolean, print: (line: string) => void) {
  const { eventId } = delivery;
  const counts = new Map<string, number>();
  const [nWidth, idWidth] = [String(times).length, Math.max((eventId ?? '').length, 'event id'.length)];
  const row = (n: string, status: string, outcome: string, id: string, ms: string): void =>
    print(
      `${n.padStart(nWidth)}  ${status.padEnd(6)}  ${outcome.padEnd(OUTCOME_WIDTH)}  ${id.padEnd(idWidth)}  ${ms.padStart(6)}`,
    );

  if (!asJson) {
    const name = eventId === undefined ? 'an event without an ID' : `event ${eventId}`;
    print(`${name} to ${url}${times === 1 ? '' : `, ${times} deliveries`}`);
  }
  return {
    response({ n, status, outcome, eventIds, durationMs }: DeliveryResponse): void {
      if (asJson) {
        print(JSON.stringify({ kind: 'answer', n, status, outcome: outcome ?? null, eventIds, durationMs }));
      } else {
        if (counts.size === 0) row('n', 'status', 'outcome', 'event id', 'ms');
        const shownId = eventIds.length > 1 ? `${eventIds.length} events` : (eventIds[0] ?? '-');
        row(String(n), String(status), outcome ?? '-', shownId, String(durationMs));
      }
      const label = outcome ?? `HTTP ${status}`;
      counts.set(label, (counts.get(label) ?? 0) + 1);
    },
    end(): void {
      const responses = [...counts.values()].reduce((sum, count) => sum + count, 0);
      // `processed` first, then the most frequent.
      const outcomes = [...counts].sort(
        ([one, ones], [other, others]) =>
          Number(other === 'processed') - Number(one === 'processed') || others - ones || (one < other ? -1 : 1),
      );
      if (asJson) {
        const sum = { answers: responses, outcomes: Object.fromEntries(outcomes) };
        print(JSON.stringify({ kind: 'summary', url, eventId: eventId ?? null, copies: times, ...sum }));
      } else if (responses > 0) {
        const parts = outcomes.map(([outcome, count]) => `${count} ${outcome}`);
        print(`${responses} ${responses === 1 ? 'response' : 'responses'}: ${parts.join(', ')}`);
      }
    },
  };
}
