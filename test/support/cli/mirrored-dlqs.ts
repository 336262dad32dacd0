/**
 * The bucket of parked work for tests that read and fill the DLQs directly. The real keeper stores each visible dead letter
 * when a command looks, but leaves it in its DLQ until its object is deleted. A DLQ therefore shows what is parked, and a
 * hidden message is one that the keeper has yet to store. `history/a-keeper.ts` empties the DLQs instead, as on AWS.
 */
import type { Deployment, OperatorParked } from '../../../cli/aws/deployment.ts';
import type { ObjectStore } from '../../../lambda/adapters/s3/body-store.ts';
import type { Clock } from '../../../lambda/core/ports.ts';
import { epochMs } from '../../../lambda/core/time.ts';
import { DLQ_NAMES, type DlqName, NO_MESSAGE } from '../../../lambda/keep/dead-letter.ts';
import { keep } from '../../../lambda/keep/keep.ts';
import { createParkedStore } from '../../../lambda/keep/parked-store.ts';
import { CONFIG } from '../config.ts';
import type { AQueue } from './a-queue.ts';

const log = { write() {}, measure() {} };

/** Returns a deployment's `parked`. It uses the DLQs of the deployment on which it is called. */
export function mirrorDlqs(objects: ObjectStore, clock: Pick<Clock, 'now'>): Deployment['parked'] {
  const store = createParkedStore(objects, CONFIG.parkedBucket);
  const bodies = new Map<string, string>();
  const idIn = (key: string): string => key.replace(/.*\/\d+-/, '');

  return async function parked(this: Deployment): Promise<OperatorParked> {
    const dlqOf = async (name: DlqName) => (await this.queue(`${name}Dlq`)) as AQueue;

    /** @returns the number of hidden messages. */
    async function mirror(name: DlqName): Promise<number> {
      const dlq = await dlqOf(name);
      const [all, ids] = [dlq.stored, new Set(dlq.visible())];
      const wanted = new Map(all.flatMap((each) => (ids.has(each.messageId) ? [[each.messageId, each]] : [])));
      for (const key of await objects.list(CONFIG.parkedBucket, `${name}/`)) {
        if (wanted.get(idIn(key))?.body === bodies.get(`${name} ${idIn(key)}`)) wanted.delete(idIn(key));
        else await store.remove([key]);
      }
      const messages = [...wanted.values()].map(({ messageId, body, attributes, groupId, sentAt, receives }) => {
        bodies.set(`${name} ${messageId}`, body);
        const fifo = dlq.url.endsWith('.fifo') && { groupId };
        return { ...NO_MESSAGE, messageId, body, attributes, sentAt: epochMs(sentAt), receives: receives + 1, ...fifo };
      });
      await keep({ store, bodiesBucket: CONFIG.bodiesBucket, clock, log }, name, messages);
      return all.length - ids.size;
    }

    return {
      ...store,
      countUnkept: mirror,
      list: (name) => mirror(name).then(() => store.list(name)),
      async remove(keys = []) {
        for (const key of keys) {
          const name = DLQ_NAMES.find((each) => key.startsWith(`${each}/`));
          if (name !== undefined) (await dlqOf(name)).remove(idIn(key));
          await store.remove([key]);
        }
      },
    };
  };
}
