import { createOperatorObjects } from '../../cli/aws/operator-objects.ts';
import type { DeadLetter, DlqName } from '../../lambda/keep/dead-letter.ts';
import { createParkedStore } from '../../lambda/keep/parked-store.ts';
import type { LocalAws } from '../../packages/local/emulator/local-aws.ts';

type Emulator = Pick<LocalAws, 'region' | 'credentials' | 'buckets'> & { readonly endpoints: { readonly s3: string } };

/** An emulator's bucket of parked work. It bypasses the gateway, and does not wait for the keeper. */
export function parkedIn({ endpoints, region, credentials, buckets }: Emulator) {
  const config = { endpoint: endpoints.s3, region, credentials: { ...credentials }, forcePathStyle: true };
  const objects = createOperatorObjects(config, buckets['bodies'] ?? '', true);
  const store = createParkedStore(objects, buckets['parked'] ?? '');
  return {
    ...store,
    objects,
    /** Every dead letter of a queue, including the copies of one item. */
    async deadLetters(queue: DlqName): Promise<readonly DeadLetter[]> {
      const all: DeadLetter[] = [];
      for await (const page of store.loadObjects(await store.list(queue))) all.push(...page);
      return all;
    },
  };
}
