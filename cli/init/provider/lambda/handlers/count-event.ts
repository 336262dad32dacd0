import { type Handler, tables } from 'oncehook';

/** Counts events by type. It does not read `event.body`, so two events about one payment or order count as two. */
export const countEvent: Handler<unknown> = async (event, work) => {
  // Commits together with the event, so a duplicate adds nothing. The table comes from your CDK app.
  work.write({
    Update: {
      TableName: tables.counts,
      // One item can change only 20 to 60 times a second, so key your own items by order, user or account.
      Key: { eventType: event.type },
      UpdateExpression: 'ADD applied :one',
      ExpressionAttributeValues: { ':one': 1 },
    },
  });

  // A message that consumer.ts handles after the commit.
  work.emit('event.counted', { type: event.type });
};
