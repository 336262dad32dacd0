import type { Settings } from '../config/settings.ts';
import type { Storage } from './storage.ts';

/** The props shared by a receiver's child constructs. */
export interface PartProps {
  readonly settings: Settings;
  readonly storage: Storage;
}

/** The props of a function that uses `Queues`. */
export interface FunctionProps<Queues> extends PartProps {
  readonly queues: Queues;
}
