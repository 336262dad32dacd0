import { UpdateItemCommand } from '@aws-sdk/client-dynamodb';
import {
  type EventSourceMappingConfiguration,
  GetFunctionConfigurationCommand,
  type LambdaClient,
  UpdateEventSourceMappingCommand,
} from '@aws-sdk/client-lambda';
import { nameOf } from '../../lambda/adapters/dynamodb/translate-error.ts';
import { SEQUENCES } from '../../lambda/contract.ts';
import { encodeItem } from '../../lambda/core/encoding/attribute-value.ts';
import { type DurationMs, seconds } from '../../lambda/core/time.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import { withExplainedErrors } from './explain-error.ts';
import { listMappings } from './inspection.ts';
import { nameOfQueue } from './operator-queue.ts';
import { createOperatorTable, type DynamoTable } from './operator-table.ts';

/**
 * Who paused the worker, why, and since when (ISO 8601). The note is only informative: the state of the event source
 * mapping determines whether the worker is paused.
 */
export interface PauseNote {
  readonly by: string;
  readonly reason: string;
  readonly at: string;
}

/**
 * Controls the worker function and its event source mapping for the events queue. Every method throws a UserError on
 * failure.
 */
export interface OperatorWorker {
  /** The worker function's timeout. */
  timeout(): Promise<DurationMs>;
  /** Lambda's current state of the mapping, such as `Enabled` or `Disabling`. */
  state(): Promise<string>;
  /** @returns `false` if Lambda is still applying an earlier change. */
  setEnabled(isEnabled: boolean): Promise<boolean>;
  readNote(): Promise<PauseNote | undefined>;
  saveNote(note: PauseNote | undefined): Promise<void>;
}

/** The pause note's key in the sequences table. Source names cannot contain a colon, so no sequence has this key. */
const NOTE_KEY = { [SEQUENCES.partitionKey]: { S: 'pause:#worker' } };

/** @param sequences The table that stores the pause note. A resource tag could not hold arbitrary text. */
export function createOperatorWorker(
  lambda: Pick<LambdaClient, 'send'>,
  eventsUrl: string,
  sequences: DynamoTable,
): OperatorWorker {
  const table = createOperatorTable(sequences);
  const queue = nameOfQueue(eventsUrl);
  const ask = <T>(action: string, call: () => Promise<T>): Promise<T> =>
    withExplainedErrors(
      { service: 'lambda', action, resource: `the worker of queue ${queue}`, isLocal: sequences.isLocal },
      call,
    );

  let known: EventSourceMappingConfiguration | undefined;
  async function readMapping(): Promise<EventSourceMappingConfiguration> {
    const mappings = await ask('ListEventSourceMappings', () => listMappings(lambda, known?.EventSourceArn));
    known = mappings.find(({ EventSourceArn: arn = '' }) => arn.split(':').at(-1) === queue);
    if (known === undefined) throw new UserError('The events queue has no event source mapping. Redeploy the stack.');
    return known;
  }

  return {
    async timeout() {
      const { FunctionArn: FunctionName } = known ?? (await readMapping());
      const { Timeout = 0 } = await ask('GetFunctionConfiguration', () =>
        lambda.send(new GetFunctionConfigurationCommand({ FunctionName })),
      );
      return seconds(Timeout);
    },
    state: async () => (await readMapping()).State ?? '',
    async setEnabled(Enabled) {
      const { UUID } = known ?? (await readMapping());
      return ask('UpdateEventSourceMapping', async () => {
        try {
          await lambda.send(new UpdateEventSourceMappingCommand({ UUID, Enabled }));
          return true;
        } catch (error) {
          if (nameOf(error) === 'ResourceInUseException') return false;
          throw error;
        }
      });
    },
    async readNote() {
      const note = (await table.get(NOTE_KEY, true))?.['note']?.M;
      return note && { by: note['by']?.S ?? '', reason: note['reason']?.S ?? '', at: note['at']?.S ?? '' };
    },
    async saveNote(note) {
      const update =
        note === undefined
          ? { UpdateExpression: 'REMOVE note' }
          : { UpdateExpression: 'SET note = :note', ExpressionAttributeValues: encodeItem({ ':note': { ...note } }) };
      const command = new UpdateItemCommand({ TableName: sequences.table, Key: NOTE_KEY, ...update });
      await table.ask('UpdateItem', () => sequences.client.send(command));
    },
  };
}
