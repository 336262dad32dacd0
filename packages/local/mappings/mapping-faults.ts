import type { MappingSpec } from '../stack/specs/mapping-spec.ts';

/**
 * The faults that can be injected into an event source mapping:
 * - `read-fails`: a read fails, and the mapping stalls for a second.
 * - `batch-repeats`: a successful batch is immediately delivered again, as when Lambda loses its checkpoint.
 * - `delete-fails`: processed messages are not deleted from the queue, and are redelivered.
 */
export type MappingFaultKind = 'read-fails' | 'batch-repeats' | 'delete-fails';

/** A point at which a mapping fault can be injected. */
export interface MappingMoment {
  readonly kind: MappingFaultKind;
  readonly functionKey: string;
  readonly from: MappingSpec['from'];
  /** How many times this mapping has reached a point of this kind, starting at 1. */
  readonly n: number;
}

export type MappingFaultCounts = Readonly<Record<MappingFaultKind, number>>;

/** Injects faults into event source mappings. */
export interface MappingFaults {
  /**
   * Registers a predicate that decides at each point whether to inject the fault.
   *
   * @example faults.use(({ kind, functionKey }) => kind === 'batch-repeats' && functionKey === 'dispatch');
   */
  use(source: (moment: MappingMoment) => boolean): { readonly injected: MappingFaultCounts; end(): void };
}

/** The interface through which a mapping checks whether to inject a fault. */
export interface MappingFaultInjector {
  shouldInject(kind: MappingFaultKind): boolean;
}

export function createMappingFaults(): {
  readonly faults: MappingFaults;
  readonly injectorOf: (spec: MappingSpec) => MappingFaultInjector;
} {
  type Source = (moment: MappingMoment) => boolean;
  const uses = new Map<Source, Record<MappingFaultKind, number>>();
  /** Counters are kept by logical ID, so that they survive a restart of the mapping. */
  const moments = new Map<string, Record<MappingFaultKind, number>>();

  return {
    faults: {
      use(source) {
        const injected = none();
        uses.set(source, injected);
        return { injected, end: () => void uses.delete(source) };
      },
    },
    injectorOf({ logicalId, functionKey, from }) {
      const counts = moments.getOrInsertComputed(logicalId, none);
      return {
        shouldInject(kind) {
          counts[kind] += 1;
          const moment = { kind, functionKey, from, n: counts[kind] };
          for (const [source, injected] of uses) {
            if (!source(moment)) continue;
            injected[kind] += 1;
            return true;
          }
          return false;
        },
      };
    },
  };
}

const none = (): Record<MappingFaultKind, number> => ({ 'read-fails': 0, 'batch-repeats': 0, 'delete-fails': 0 });
