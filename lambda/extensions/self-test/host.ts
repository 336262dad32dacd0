import type { SQSRecord } from 'aws-lambda';
import type { ObjectStore } from '../../adapters/s3/body-store.ts';
import type { Environment } from '../../environment.ts';
import type { ConsumeParts, ReceiveParts, Serve, WorkParts } from '../../function-parts.ts';

/**
 * The inputs from which a function was built. The self-test uses them to build a second instance with its own handlers.
 */
interface Applying<Name extends 'receive' | 'work' | 'consume', Parts> {
  readonly name: Name;
  readonly config: Environment<Name>;
  readonly parts: Parts;
  readonly create: (config: Environment<Name>, parts: Parts) => Serve<unknown>;
}

export type ReceiveHost = Applying<'receive', ReceiveParts>;

export type QueueHost = (Applying<'work', WorkParts> | Applying<'consume', ConsumeParts>) & {
  /**
   * Whether a message belongs to the self-test. It must check a value that neither a provider nor a handler can choose.
   */
  readonly isSynthetic: (record: Partial<SQSRecord>) => boolean;
};

/** The function in which the self-test runs. */
export type Host =
  | ReceiveHost
  | QueueHost
  | { readonly name: 'keep'; readonly objects: ObjectStore }
  | { readonly name: 'dispatch' | 'sweep' | 'deliver' | 'reconcile' };
