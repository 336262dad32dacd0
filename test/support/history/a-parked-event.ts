import { seconds } from '../../../lambda/core/time.ts';
import { Permanent } from '../../../lambda/oncehook.ts';
import { DEAD_LETTERS } from '../receiver.ts';
import { anOutage } from './an-outage.ts';

export const DISCARD = 'dlq discard --id e1 --reason unwanted --by ada --yes';

/** The event `e1` was parked a minute ago, and the cause has been fixed. */
export async function aParkedEvent({ isOff = false, type = 'paid' } = {}) {
  const stack = await anOutage({ isOff });
  stack.route.error = new Permanent('no such plan');
  await stack.fail(['e1'], 'app', type);
  stack.route.error = undefined;
  stack.clock.advance(seconds(60));
  const deadLetter = stack.queues.messages(DEAD_LETTERS)[0]?.body ?? '';
  return {
    ...stack,
    resend: () => stack.deliver('e1', type, {}, 'app'),
    /** Adds a second dead letter, with the same body unless another is given. */
    putSpare(body?: string): void {
      const other = body === undefined ? {} : { body: Buffer.from(body).toString('base64'), payloadName: undefined };
      stack.queues.put(DEAD_LETTERS, JSON.stringify({ ...JSON.parse(deadLetter), ...other }));
    },
  };
}
