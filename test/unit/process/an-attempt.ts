import type { TransactWriteItem, Work } from '../../../lambda/core/handler/handler.ts';
import { TABLES } from '../../support/config.ts';
import { createMemoryStage } from '../../support/dynamodb-stage.ts';
import { anEvent } from '../../support/events.ts';
import { createProtocol } from '../../support/protocol.ts';

/** Processes an event whose handler calls `use` with its `work` object, and returns the outcome. */
export async function outcomeOf(use: (work: Work) => void) {
  const protocol = createProtocol(await createMemoryStage());
  const outcome = await protocol.process(anEvent(), async (_event, work) => use(work));
  return { outcome, message: 'error' in outcome ? outcome.error.message : '', stage: protocol.stage };
}

export const putAccount = (accountId: string): TransactWriteItem => ({
  Put: { TableName: TABLES.accounts, Item: { accountId } },
});
