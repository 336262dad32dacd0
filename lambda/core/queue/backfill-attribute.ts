/** Marks a message sent by `events backfill`. If the event still has no handler, it stays ignored and is not parked. */
export const BACKFILL_ATTRIBUTE = 'backfill';
