/** How to resolve a `TwinMismatch`. The CLI and the console both show it, so it imports nothing from Node.js. */
import { TWIN_MISMATCH } from '../../lambda/core/inbox/inbox-row.ts';

const ADVICE = [
  'The event in the error is the holder of this name. This one is either its twin, a second event for the same change, or a different change. It is parked again for as long as its handler gives that name, whatever its facts.',
  'Do not clear the name, remove alsoOnce or rename all changes: a twin would then be applied AGAIN.',
  "1. Compare the two payloads. Has the holder already made THIS SAME change, perhaps with another amount or account? A second refund, or the payment of an unpaid order, is a different change. If the holder or anything else has made this change, never rename it: book by hand any difference between your data and the provider's current state, discard this event and STOP HERE. If the events differ in a fact that does not affect the change, such as a timestamp, also stop passing that fact.",
  "If the handler calls work.step, check BOTH changes at the remote service before 2, even if no call is recorded. They shared idempotency keys, so the service may have acted for either. If it acted for this change, make the handler skip that call for this change only. If it did not act for the holder, make the holder's call by hand. If it did not act for this change, run inbox clear on this event before the redrive, so that no recorded result is reused.",
  '2. If this is a different change that was NOT applied, give only it a better name, such as paid:shop-b:1001 instead of paid:1001. List the better name in the handler for good: work.alsoOnce(RENAMED.includes(betterName) ? betterName : name, facts). Its twins must match the list, and no other change may, so include the tenant if there is one. If both changes have the same key in your own tables, correct that too.',
  '3. Finish deploying, and check your data again as in 1, because a twin may have made the change since. Then redrive this event. Check your data afterward, because an order rule may have superseded it.',
  "4. To end the collisions, also use the better name for objects created after a fixed time, at least a day after the deployment. Use the object's time, never the event's. Never move that time, or roll back past it. If the holder only announced the change, as an unpaid order does, stop naming such events instead.",
  '5. Other changes may have been skipped under such names, because their facts were equal or missing. List the superseded events in the inbox now, before their rows expire, and again after the time of 4. Ask the question of 1 about each, whose holder is its appliedAs. For a change that was NOT applied, follow 2 and 3, but replay its event once instead of redriving it. Without a stored payload, clear the event and have the provider resend it. For a skipped message, keep its name and do its work by hand.',
];

/** Returns the paragraphs of advice for a parked `TwinMismatch`, and none for anything else. */
export const mismatchAdvice = (
  status: string,
  error: { readonly name: string } | null | undefined,
): readonly string[] => (status === 'parked' && error?.name === TWIN_MISMATCH ? ADVICE : []);
