import { type MessageHandler, onceConsumer, type Topics } from 'oncehook';

// The messages that handlers may emit. Give each topic a handler below, or its messages are parked.
declare module 'oncehook' {
  interface Topics {
    'event.counted': { type: string };
  }
}

/** Runs after the commit. A crash can repeat it, so call any API in `work.step`, with the step's idempotency key. */
const logCount: MessageHandler<Topics['event.counted']> = async ({ payload }) => {
  console.log(`Counted ${payload.type}`);
};

export const consumer = onceConsumer({ 'event.counted': logCount });
