import type { SigningSecrets } from '../../adapters/secrets/signing-secrets.ts';
import type { MessageVisibility } from '../../adapters/sqs/message-visibility.ts';
import type { Target } from '../../core/outbox/target.ts';
import type { Chance, Clock, HttpPost } from '../../core/ports.ts';
import type { DeliverTelemetry } from './adapters/deliver-telemetry.ts';
import type { DeliveriesQueue } from './adapters/deliveries-queue.ts';

export interface DeliverDeps {
  readonly targets: readonly Target[];
  readonly deliveries: DeliveriesQueue;
  /** Changes the visibility of messages in the deliveries queue. */
  readonly visibility: MessageVisibility;
  readonly secrets: SigningSecrets;
  readonly post: HttpPost;
  readonly clock: Clock;
  readonly chance: Chance;
  readonly telemetry: DeliverTelemetry;
}
