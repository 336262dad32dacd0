/** Every statement that Oncehook runs on its own tables. `handler/postgres-store.ts` explains how they fit together. */
import { DATABASE_UNAVAILABLE } from '../../../core/handler/sql-handler.ts';
import type { EventOrder } from '../../../core/inbox/order.ts';
import { newerSeconds, type StoredSequence } from '../../../core/inbox/sequence.ts';
import type { EpochSeconds } from '../../../core/time.ts';
import type { SqlQuery } from './database.ts';
import { namedError } from './errors.ts';
import { SCHEMA_VERSION } from './schema.ts';

/** Expired records that one pruning transaction handles. In Lambda, each costs one DynamoDB read. */
export const PRUNE_BATCH = 50;

/**
 * A permanent record's `expires_at` is this many seconds, about 1,000 years, after the time at which its output is emptied.
 * The index then finds it when it is due, and no release takes it for expired.
 */
export const PERMANENT_OFFSET_SECONDS = 365_000 * 86_400;

/** Identifies an event's record: the row which shows that the event was applied. */
export interface RecordId {
  readonly key: string;
  readonly generation: number;
  /**
   * The minimum difference by which this generation must exceed an existing record's in order to replace it. An
   * integer.
   */
  readonly minGap?: number | undefined;
}

/** A committed record. It lacks `output` only if a handler ran `COMMIT` itself. */
export interface StoredRecord {
  readonly generation: number;
  readonly output: string | undefined;
}

/**
 * Selects the oldest records whose output starts with `output`, and that have expired by both `expiredBy` and the
 * server's clock.
 */
export interface ExpiredRecords {
  readonly output: string;
  readonly expiredBy: EpochSeconds;
  readonly limit: number;
}

/** Oncehook's tables, within one transaction. */
export interface SqlStore {
  /**
   * Inserts the record, replacing one of a lower generation. Waits for a transaction that is inserting the same key.
   *
   * @param prune Other records to delete in the same statement.
   * @returns the record that prevented the insert, if any.
   */
  insertRecord(
    id: RecordId,
    expiresAt: EpochSeconds | undefined,
    prune?: ExpiredRecords,
  ): Promise<StoredRecord | undefined>;
  /** Stores the output and `processed_at`. Returns false if the inserted record was rolled back. */
  completeRecord(id: RecordId, output: string): Promise<boolean>;
  /**
   * Whether the transaction holds a write lock outside Oncehook's tables. It is false if those tables have a user's
   * trigger, which could have taken the lock.
   *
   * Deciding by `cmin`, or counting `afterCommit` as work, would let an unpaid event take an `alsoOnce` name, and its
   * payment would then be skipped.
   */
  hasOtherWrites(): Promise<boolean>;
  /** Gives up a name that this transaction has locked. */
  freeName(key: string): Promise<void>;
  /** Returns the stored output of the event with this key. */
  readOutput(key: string): Promise<string | undefined>;
  /** Advances and locks a sequence. `created` means that it had no row. */
  advanceSequence(
    key: string,
    holder: string,
    order: Pick<EventOrder, 'sequence' | 'tie'>,
  ): Promise<'created' | 'advanced' | 'stale'>;
  /** Advances and locks the epoch of a `serialize` lock. Returns the stored epoch if `epoch` does not exceed it. */
  advanceEpoch(key: string, epoch: number): Promise<number | undefined>;
  readSequence(key: string): Promise<StoredSequence | undefined>;
  /** Sets a sequence, whatever its position. */
  setSequence(key: string, holder: string, sequence: string): Promise<void>;
  /** Takes an `alsoOnce` name if it is free, and locks it either way. Returns the key of the event that holds it. */
  lockName(key: string, eventKey: string): Promise<string>;
  /** Gives a locked name to another event. */
  transferName(key: string, eventKey: string): Promise<void>;
  /** Locks the records that are due to be deleted or emptied, unless they are in use, and makes them due at `next`. */
  deferExpired(
    now: EpochSeconds,
    next: EpochSeconds,
    limit: number,
  ): Promise<readonly { readonly key: string; readonly isPermanent: boolean }[]>;
  /** Removes the results and messages of permanent records. One whose commit is unfinished keeps its `NULL`. */
  emptyRecords(keys: readonly string[]): Promise<void>;
  /** Deletes records, and the `alsoOnce` names that their events hold. */
  deleteRecords(keys: readonly string[]): Promise<void>;
}

/** PostgreSQL text cannot hold NUL, which an event ID or a resource can. */
const encodeKey = (key: string): string => key.replaceAll('\\', '\\\\').replaceAll('\0', '\\0');
const decodeKey = (text: unknown): string => String(text).replace(/\\(.)/g, (_, next) => (next === '0' ? '\0' : next));

/**
 * Encodes a sequence row. The `sequence` column holds only integers, so the exact value of a fractional timestamp is
 * stored as a prefix of the `holder` column, as in `\=1796119239123.9 evt_1`. No encoded key starts that way.
 */
const encodePosition = (key: string, holder: string, sequence: string): string[] => [
  encodeKey(key),
  sequence.replace(/\..*/, ''),
  `${sequence.includes('.') ? `\\=${sequence} ` : ''}${encodeKey(holder)}`,
];
const exactSequence = (row: string): string =>
  `(case when left(${row}.holder, 2) = chr(92) || '=' then substr(split_part(${row}.holder, ' ', 1), 3)::numeric else ${row}.sequence end)`;

/**
 * Creates the store.
 *
 * @param schema A quoted identifier.
 */
export function createSqlStore(query: SqlQuery, schema: string): SqlStore {
  const events = `${schema}.oncehook_events`;
  const names = `${schema}.oncehook_names`;
  const upsertSequence = `insert into ${schema}.oncehook_sequences as s (key, sequence, holder) values ($1, $2::numeric, $3)
    on conflict (key) do update set sequence = excluded.sequence, holder = excluded.holder`;
  // The schema version is read as part of the first statement, so that checking it costs no extra round trip.
  const version = `array(select version from ${schema}.oncehook_versions)::text as versions`;
  const withPruning = `with pruned as (delete from ${events} where key = any(array(
    select key from ${events} where key <> $1 and starts_with(output, $4) and expires_at < least(now(), to_timestamp($5::float8))
    order by expires_at limit $6::bigint for update skip locked
  ))) `;
  return {
    async insertRecord({ key, generation, minGap }, expiresAt, prune) {
      const pruneValues = prune === undefined ? [] : [prune.output, String(prune.expiredBy), String(prune.limit)];
      const [inserted] = await query(
        `${prune === undefined ? '' : withPruning}insert into ${events} as e (key, generation, expires_at) values ($1, $2::bigint, to_timestamp($3::float8))
         on conflict (key) do update
         set generation = excluded.generation, expires_at = excluded.expires_at, processed_at = null, output = null
         where excluded.generation - e.generation >= ${Math.max(1, minGap ?? 1)}
         returning ${version}`,
        [encodeKey(key), String(generation), expiresAt?.toString() ?? null, ...pruneValues],
      );
      // A rejected upsert still locks the row, so it cannot be pruned before this read.
      const [found] =
        inserted === undefined
          ? await query(`select generation::text, output, ${version} from ${events} where key = $1`, [encodeKey(key)])
          : [];
      requireVersion((inserted ?? found)?.['versions'] ?? '');
      return found && { generation: Number(found['generation']), output: found['output'] ?? undefined };
    },
    async completeRecord({ key, generation }, output) {
      const rows = await query(
        `update ${events} set processed_at = now(), output = $3 where key = $1 and generation = $2::bigint returning key`,
        [encodeKey(key), String(generation), output],
      );
      return rows.length > 0;
    },
    async hasOtherWrites() {
      const own = [events, names, `${schema}.oncehook_sequences`].map((table) => `'${table}'::regclass`).join(', ');
      const rows = await query(
        `select '' from pg_catalog.pg_locks l join pg_catalog.pg_class c on c.oid = l.relation
         where l.pid = pg_backend_pid() and l.mode not in ('AccessShareLock', 'RowShareLock', 'SIReadLock')
           and c.relkind in ('r', 'p', 'f') and c.oid not in (${own})
           and not exists (select from pg_catalog.pg_trigger where not tgisinternal and tgrelid in (${own}))
         limit 1`,
      );
      return rows.length > 0;
    },
    async freeName(key) {
      await query(`delete from ${names} where key = $1`, [encodeKey(key)]);
    },
    async readOutput(key) {
      const [row] = await query(`select output from ${events} where key = $1`, [encodeKey(key)]);
      return row?.['output'] ?? undefined;
    },
    async advanceSequence(key, holder, { sequence, tie }) {
      const seconds = newerSeconds({ sequence, tie });
      // The upsert itself accepts allowed ties and the event that already holds the sequence, because a rejection costs
      // extra reads. PostgreSQL's `xmax` is 0 on a newly inserted row.
      const [row] = await query(
        `${upsertSequence}
         where ${exactSequence('s')} ${tie === 'apply' ? '<=' : '<'} ${exactSequence('excluded')}
           ${seconds === undefined ? '' : 'and not (s.sequence between $4::numeric and $5::numeric and s.holder <> $6)'}
           or (s.sequence = excluded.sequence and s.holder = excluded.holder)
         returning (xmax = 0)::text as created`,
        [
          ...encodePosition(key, holder, sequence),
          ...(seconds === undefined ? [] : [seconds.from, seconds.to, encodeKey(holder)]),
        ],
      );
      if (row === undefined) return 'stale';
      return row['created'] === 'true' ? 'created' : 'advanced';
    },
    async advanceEpoch(key, epoch) {
      const table = `${schema}.oncehook_sequences`;
      const advanced = await query(
        `insert into ${table} as l (key, sequence, holder) values ($1, $2::numeric, '')
         on conflict (key) do update set sequence = excluded.sequence where l.sequence < excluded.sequence returning key`,
        [encodeKey(key), String(epoch)],
      );
      if (advanced.length > 0) return undefined;
      const [stored] = await query(`select sequence::text from ${table} where key = $1`, [encodeKey(key)]);
      return Number(stored?.['sequence']);
    },
    async readSequence(key) {
      const [row] = await query(
        `select ${exactSequence('s')}::text as sequence, holder from ${schema}.oncehook_sequences s where key = $1`,
        [encodeKey(key)],
      );
      return row && { sequence: String(row['sequence']), holder: decodeKey(row['holder']?.replace(/^\\=\S+ /, '')) };
    },
    async setSequence(key, holder, sequence) {
      await query(upsertSequence, encodePosition(key, holder, sequence));
    },
    async lockName(key, eventKey) {
      const [row] = await query(
        `insert into ${names} as n (key, applied_as) values ($1, $2)
         on conflict (key) do update set applied_as = n.applied_as returning applied_as`,
        [encodeKey(key), encodeKey(eventKey)],
      );
      return decodeKey(row?.['applied_as']);
    },
    async transferName(key, eventKey) {
      await query(`update ${names} set applied_as = $2 where key = $1`, [encodeKey(key), encodeKey(eventKey)]);
    },
    async deferExpired(now, next, limit) {
      const offset = PERMANENT_OFFSET_SECONDS;
      const isPermanent = `expires_at >= to_timestamp(${offset})`;
      const due = (where: string): string =>
        `array(select key from ${events} where ${where} order by expires_at limit $3::bigint for update skip locked)`;
      const rows = await query(
        `update ${events} set expires_at = to_timestamp($2::float8 + case when ${isPermanent} then ${offset} else 0 end)
         where key = any(${due('expires_at <= to_timestamp($1::float8)')}
           || ${due(`${isPermanent} and expires_at <= to_timestamp($1::float8 + ${offset})`)})
         returning key, (${isPermanent})::text as permanent`,
        [String(now), String(next), String(limit)],
      );
      return rows.map((row) => ({ key: decodeKey(row['key']), isPermanent: row['permanent'] === 'true' }));
    },
    async emptyRecords(keys) {
      if (keys.length === 0) return;
      await query(
        `update ${events} set expires_at = null, output = case when output is not null then '{"messages":[]}' end
         where key in (${keys.map((_, n) => `$${n + 1}`).join(', ')})`,
        keys.map(encodeKey),
      );
    },
    async deleteRecords(keys) {
      if (keys.length === 0) return;
      await query(
        `delete from ${events} where key in (${keys.map((_, n) => `$${n + 1}`).join(', ')})`,
        keys.map(encodeKey),
      );
    },
  };
}

function requireVersion(versions: string): void {
  const found = Math.max(0, ...(versions.match(/\d+/g) ?? []).map(Number));
  if (found === SCHEMA_VERSION) return;
  const fix = found > SCHEMA_VERSION ? 'Deploy a newer Oncehook.' : 'Apply the output of `oncehook postgres schema`.';
  throw namedError(
    DATABASE_UNAVAILABLE,
    `Oncehook's tables have schema version ${found}, but this package needs version ${SCHEMA_VERSION}. ${fix}`,
  );
}
