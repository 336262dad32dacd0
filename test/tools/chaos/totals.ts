import { paginateScan } from '@aws-sdk/lib-dynamodb';
import { RULE_KEYS_KEY } from '../../../lambda/adapters/dynamodb/key-record.ts';
import { WINDOWS_KEY } from '../../../lambda/contract.ts';
import type { LocalAws } from '../../../packages/local/emulator/local-aws.ts';
import { parkedIn } from '../../support/parked-in-emulator.ts';
import type { Clients } from './clients.ts';

export type Row = Readonly<Record<string, unknown>>;

/** The final state of a run's tables and queues, and the calls that were observed. */
export interface Totals {
  readonly accounts: readonly Row[];
  readonly outbox: readonly Row[];
  /** Rows of events, and of messages that were consumed. */
  readonly inbox: readonly Row[];
  /** The number of DLQ messages for each event, by inbox key. */
  readonly parked: ReadonlyMap<string, number>;
  /** The outbox IDs of the messages in the outbox DLQ. */
  readonly unconsumed: ReadonlySet<string>;
  /** The bodies of all attempted sends to the outbox queue, by outbox ID. */
  readonly sent: ReadonlyMap<string, ReadonlySet<string>>;
  /** The number of external calls, by idempotency key. */
  readonly outsideCalls: ReadonlyMap<string, number>;
  /**
   * The number of external calls made by the time each step was recorded, if known. The number can exceed one if an
   * outage interrupted an earlier attempt.
   */
  readonly callsWhenRecorded?: ReadonlyMap<string, number>;
}

/** Reads all tables, and what is parked. The DLQs must have drained. */
export async function readTotals(
  aws: LocalAws,
  { dynamodb }: Clients,
  seen: Pick<Totals, 'sent' | 'outsideCalls' | 'callsWhenRecorded'>,
): Promise<Totals> {
  const rowsOf = async (TableName: string | undefined): Promise<readonly Row[]> => {
    const rows: Row[] = [];
    for await (const page of paginateScan({ client: dynamodb }, { TableName, ConsistentRead: true }))
      rows.push(...(page.Items ?? []));
    return rows;
  };
  const { tables } = aws;
  const { deadLetters } = parkedIn(aws);
  const parked = new Map<string, number>();
  for (const { identity } of await deadLetters('events')) parked.set(identity, (parked.get(identity) ?? 0) + 1);
  const unconsumed = (await deadLetters('outbox')).map(({ identity }) => identity);
  return {
    accounts: await rowsOf(tables['accounts']),
    outbox: await rowsOf(tables['outbox']),
    inbox: (await rowsOf(tables['inbox'])).filter(({ id }) => id !== WINDOWS_KEY && id !== RULE_KEYS_KEY),
    parked,
    unconsumed: new Set(unconsumed),
    ...seen,
  };
}
