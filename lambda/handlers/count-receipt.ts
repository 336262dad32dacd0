import { type MessageHandler, tables } from 'oncehook';

/** The payload of the `receipt.requested` message that each credit emits. */
export interface ReceiptRequest {
  readonly account: string;
}

/**
 * Counts an account's receipts. A real application would email the receipt here, using `work.step`. The event handler
 * must not send it, because its commit can still fail.
 */
export const countReceipt: MessageHandler<ReceiptRequest> = async ({ payload }, work) => {
  work.write({
    Update: {
      TableName: tables.accounts,
      Key: { accountId: payload.account },
      UpdateExpression: 'ADD receipts :one',
      ExpressionAttributeValues: { ':one': 1 },
    },
  });
};
