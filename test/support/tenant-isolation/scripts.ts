/** Generates the scripts of `check-isolation.ts`. */
import * as fc from 'fast-check';
import { sha256Hex } from '../../../lambda/core/inbox/inbox-key.ts';

const TYPES = ['plain', 'ordered', 'scoped', 'locked', 'twin', 'orderedTwin', 'published', 'orderedPublished'] as const;

/** An event's payload. `name` is its resource, lock, `alsoOnce` name, group and tag. */
export type Entry = {
  readonly id: string;
  readonly type: (typeof TYPES)[number];
  readonly name: string;
  readonly version: number;
  readonly failure: 'none' | 'once' | 'permanent' | 'consumer';
};

export const TENANT_PAIRS = fc.constantFrom<readonly [string, string]>(
  ['acme', 'acme1'],
  ['acme', 'Acme'],
  ['1', 'shop'],
  ['.', '..'],
  ['__proto__', 'constructor'],
  ['t'.repeat(100), `${'t'.repeat(99)}u`],
);

const LONG = 'x'.repeat(300);
const NAMES = ['1', '10', '1#1', 'body_1', LONG.slice(50), LONG, `sha256_${sha256Hex(LONG)}`];

/** Ways to rewrite a name so that a careless key would equal that of `tenant`. */
export const DISGUISES: readonly ((tenant: string, name: string) => string)[] = [
  ...['/', '#', ':', ''].map((separator) => (tenant: string, name: string) => `${tenant}${separator}${name}`),
  ...['', 'shop', 'outbox', 'outbox:#shop', 'also:', 'lock:', 'scope:orders'].map(
    (prefix) => (tenant: string, name: string) => `${prefix}/${tenant}#${name}`,
  ),
  (tenant, name) => `${name}/${tenant}`,
  (tenant, name) => `${tenant}#${name}#1`,
];

const often = <T>(usual: T, ...rare: readonly T[]) => fc.constantFrom(...rare.map(() => usual), ...rare);

const rounds = (names: readonly string[]) => {
  const entry = fc.record<Entry>({
    id: fc.constantFrom(...NAMES, '2', '3', '4', '5', '6', '7'),
    type: fc.constantFrom(...TYPES),
    name: fc.constantFrom(...names),
    version: fc.integer({ min: 1, max: 4 }),
    failure: often<Entry['failure']>('none', 'once', 'permanent', 'consumer'),
  });
  const delivery = fc.record({ entries: fc.array(entry, { minLength: 1, maxLength: 2 }), isBatch: fc.boolean() });
  return fc.record({
    delivery,
    /** A second delivery of every sender. With `overlap`, the first sender's arrives during its first. */
    next: fc.option(delivery, { nil: undefined, freq: 2 }),
    senders: fc.shuffledSubarray([0, 1, 2], { minLength: 3 }),
    /** How the second sender imitates the first. The third sends the first's payload unchanged. */
    disguise: fc.option(fc.nat(DISGUISES.length - 1), { nil: undefined, freq: 2 }),
    /** What happens to the first attempt of the first sender. While it is held, the other senders deliver. */
    fault: fc.constantFrom('none', 'hold', 'hold-in-transaction', 'overlap', 'crash', 'crash-after-step'),
    /** Without time to pass, a failed event is retried only after the next round. */
    seconds: fc.constantFrom(0, 3600),
  });
};

export const SCRIPTS = fc.record({
  tenants: TENANT_PAIRS,
  rounds: fc
    .shuffledSubarray(NAMES, { minLength: 1, maxLength: 2 })
    .chain((names) => fc.array(rounds(names), { minLength: 6, maxLength: 6 })),
});

export type Script = typeof SCRIPTS extends fc.Arbitrary<infer Value> ? Value : never;
export type Round = Script['rounds'][number];

/**
 * While one tenant's attempt is held, the other sends the same payload, and so does a source without tenants. With the
 * `disguise` 0, that source prefixes its names with the first tenant's ID.
 */
const contest = (type: Entry['type'], version: number, disguise: number | undefined): Round => ({
  delivery: {
    entries: [{ id: type + version, type, name: type, version, failure: 'none' }],
    isBatch: type === 'plain',
  },
  next: undefined,
  senders: [0, 2, 1],
  disguise,
  fault: type === 'ordered' ? 'hold-in-transaction' : 'hold',
  seconds: 3600,
});

/** Contests every kind of key, which a few random scripts might not. */
export const EVERY_KEY: Script = {
  tenants: ['acme', 'acme1'],
  rounds: [
    // A source without tenants gets a sequence that the first tenant lacks.
    { ...contest('scoped', 3, 0), senders: [2, 0, 1] },
    ...TYPES.map((type) => contest(type, 2, 0)),
    // It then sends an event that is older than the tenants' twins.
    contest('orderedTwin', 1, undefined),
  ],
};
