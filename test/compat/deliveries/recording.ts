import type { DocumentResult } from '../../../lambda/core/document.ts';
import type * as Oncehook from '../../../lambda/oncehook.ts';
import type { Delivery } from '../../support/api-event.ts';
import { linesOf, shapesOf } from '../../support/releases/fixtures.ts';

/** How a source is declared, in a form that every release understands. */
export interface SourceSpec {
  /** The name of the preset's export. */
  readonly preset: string;
  readonly options?: object | undefined;
  readonly publicUrl?: string | undefined;
  /** Whether the source has an `id` function that depends on the whole event. */
  readonly hasIdFunction?: boolean | undefined;
}

/** What a release left in the inbox and the events queue. */
export interface StoredState {
  readonly rows: readonly Record<string, unknown>[];
  readonly messages: readonly string[];
}

/** One line of `fixtures/event-ids/SHAPE.jsonl`. */
export interface Recording extends SourceSpec {
  readonly name: string;
  readonly secret: string;
  /** The certificate or key that verified the request. */
  readonly document?: DocumentResult | undefined;
  readonly request: Delivery;
  /** A second request that had the same ID under some release's rule. */
  readonly similar?: Delivery | undefined;
  /**
   * How often the release ran the handler for the request. `deduplicated` is true if a redelivery did not run it again.
   */
  readonly effects: number;
  readonly deduplicated: boolean;
  readonly queued: StoredState;
  /** The stored state after a first attempt that completed a step and then threw. */
  readonly failed: StoredState;
  readonly applied: StoredState;
}

/** The recorded deliveries of each shape. */
export const readDeliveries = (): Map<string, Recording[]> =>
  new Map(
    shapesOf('event-ids').map((shape) => [shape, linesOf(`event-ids/${shape}.jsonl`).map((line) => JSON.parse(line))]),
  );

/** The time from the first delivery to its redelivery. It is within every preset's timestamp tolerance. */
export const REDELIVERY_MS = 2000;

export const presetOf = (api: typeof Oncehook, { preset, options }: SourceSpec): Oncehook.AnyPreset => ({
  ...Reflect.get(api, preset)(options),
  // Some recorded events of `hmac()` have no ID. Today, a source must allow that, or they are parked.
  requiresId: false,
});

/** The definition of the source `s`, without its handlers. */
export const definitionOf = (provider: Oncehook.AnyPreset, { publicUrl, hasIdFunction }: SourceSpec) => ({
  provider,
  process: 'queued' as const,
  ...(publicUrl !== undefined && { publicUrl }),
  ...(hasIdFunction === true && {
    id: ({ id, type, body }: Oncehook.IdentifiableEvent) => JSON.stringify([id, type, body]),
  }),
});
