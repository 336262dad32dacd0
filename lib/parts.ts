import type { ITopic } from 'aws-cdk-lib/aws-sns';
import type { SourceDescription } from '../lambda/authoring/describe-entry.ts';
import type { Settings } from './config/settings.ts';
import type { Ingress } from './ingress/ingress.ts';
import type { Deliveries } from './outbox/deliveries.ts';
import type { Outbox } from './outbox/outbox.ts';
import type { Reconciliation } from './reconcile/reconciliation.ts';
import type { FunctionWithRole } from './resources/function-with-role.ts';
import type { IssuedSecret } from './resources/issued-secret.ts';
import type { Storage } from './resources/storage.ts';
import type { Retries } from './worker/retries.ts';

/** What a part is made with that has to do with the tables. */
export interface PartProps {
  readonly settings: Settings;
  readonly storage: Storage;
}

/** And a function that has to do with these queues. */
export interface FunctionProps<Queues> extends PartProps {
  readonly queues: Queues;
}

/** What a receiver is made of, for whatever tells people and programs of it. */
export interface Parts extends PartProps {
  readonly sources: readonly SourceDescription[];
  /** What comes before a source's name in its URL. */
  readonly path: string;
  readonly secret: IssuedSecret;
  readonly ingress: Ingress;
  readonly receive: FunctionWithRole;
  readonly retries: Retries;
  readonly outbox: Outbox;
  /** Absent in a stack whose outbox queue has no consumer. */
  readonly consume: FunctionWithRole | undefined;
  /** Absent in a stack without the deliverer. */
  readonly deliveries: Deliveries | undefined;
  /** Absent in a receiver that asks no provider what it sent. */
  readonly reconciliation: Reconciliation | undefined;
  /** Is told of each alarm that rings. */
  readonly alarmTopic: ITopic | undefined;
}
