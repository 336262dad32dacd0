/** Adds up the changes and messages of a dry run, and formats them. */
import Big from 'big.js';
import type { AttributeValue, Item } from '../../../lambda/core/encoding/attribute-value.ts';
import { escapeControls } from '../../../lambda/core/encoding/escape-controls.ts';
import type { EpochMs } from '../../../lambda/core/time.ts';
import { describeValue } from '../../../lambda/extensions/history/records/effects.ts';
import { type Emitted, type ItemChange, looksLikeTime } from '../../base/dry-run-protocol.ts';
import { plural } from '../../base/printable.ts';

export interface PlannedChanges {
  /** Adds what one event would do. */
  add(plan: { readonly changes: readonly ItemChange[]; readonly messages: readonly Emitted[] }): void;
  /** Each changed item and each message. Every value stays on one line, so that it cannot imitate other lines. */
  lines(): Iterable<string>;
  /** The net change of each numeric attribute that is not a time, and the number of messages of each topic. */
  totals(now: EpochMs): Iterable<string>;
}

/** An item's first and last state, and the number of events that changed it. */
type PlannedItem = ItemChange & { readonly events: number };

export function createPlannedChanges(): PlannedChanges {
  const items = new Map<string, PlannedItem>();
  const emitted: Emitted[] = [];
  return {
    add({ changes, messages }) {
      for (const change of changes) {
        const { before, events } = items.get(change.id) ?? { ...change, events: 0 };
        items.set(change.id, { ...change, before, events: events + 1 });
      }
      emitted.push(...messages);
    },
    *lines() {
      for (const [, ofTable] of Map.groupBy([...items.values()], ({ table }) => table))
        for (const item of ofTable) yield* itemAsLines(item).map(escapeControls);
      for (const { topic, payload } of emitted) yield escapeControls(`Emit ${topic}: ${payload}`);
    },
    *totals(now) {
      const totals = new Map<string, Big>();
      const amounts = new Set<string>();
      for (const item of items.values()) {
        for (const { path, from, to } of differencesOf(item)) {
          const [name, before, after] = [`${item.table}.${path}`, numberOf(from), numberOf(to)];
          const last = after ?? before;
          if (last === undefined) continue;
          totals.set(name, new Big(after ?? 0).minus(before ?? 0).plus(totals.get(name) ?? 0));
          if (!looksLikeTime(Number(last), now)) amounts.add(name);
        }
      }
      for (const [name, sum] of totals)
        if (amounts.has(name)) yield escapeControls(`Total change of ${name}: ${sum.gt(0) ? '+' : ''}${sum.toFixed()}`);
      const times = [...totals.keys()].filter((name) => !amounts.has(name));
      if (times.length > 0) yield escapeControls(`No total for what looks like a time: ${times.join(', ')}`);
      for (const [topic, { length }] of Map.groupBy(emitted, (each) => each.topic))
        yield escapeControls(`Total of ${topic}: ${plural(length, 'message')}`);
    },
  };
}

function itemAsLines(item: PlannedItem): readonly string[] {
  const { table, key, before, after, events } = item;
  const differences = differencesOf(item);
  if (differences.length === 0 && (before === undefined) === (after === undefined)) return [];
  const verb = before === undefined ? 'Create' : after === undefined ? 'Delete' : 'Update';
  const which = Object.entries(key).map(([name, value]) => `${quoted(name)} = ${describeValue(value)}`);
  return [
    `${verb} ${table} (${which.join(', ')}), by ${plural(events, 'event')}`,
    ...differences.map(({ path, from, to }) => `  ${path}: ${shown(from)} → ${shown(to)}`),
  ];
}

interface Difference {
  readonly path: string;
  readonly from: AttributeValue | undefined;
  readonly to: AttributeValue | undefined;
}

const differencesOf = ({ key, before = {}, after = {} }: ItemChange): readonly Difference[] =>
  compare({ ...before, ...key }, { ...after, ...key });

/** Lists the members of maps separately, by a path such as `pack.credits`. */
function compare(before: Item, after: Item, prefix = ''): readonly Difference[] {
  const [old, now] = [new Map(Object.entries(before)), new Map(Object.entries(after))];
  return [...new Set([...old.keys(), ...now.keys()])].flatMap((name) => {
    const [path, from, to] = [`${prefix}${quoted(name)}`, old.get(name), now.get(name)];
    const [left, right] = [membersOf(from), membersOf(to)];
    if (left && right && Object.keys({ ...left, ...right }).length > 0) return compare(left, right, `${path}.`);
    return shown(from) === shown(to) ? [] : [{ path, from, to }];
  });
}

/** A missing attribute counts as an empty map. */
const membersOf = (value: AttributeValue = { M: {} }): Item | undefined => ('M' in value ? value.M : undefined);

/** Quotes a name that could be taken for a path, or for the rest of a line. */
const quoted = (name: string): string => (/^[\w-]+$/.test(name) ? name : JSON.stringify(name));

const shown = (value: AttributeValue | undefined): string => (value === undefined ? 'none' : describeValue(value));

const numberOf = (value: AttributeValue | undefined): string | undefined =>
  value !== undefined && 'N' in value ? value.N : undefined;
