/** The type of `#entry`, which synthesis replaces with the user's entry module. */
import type { Sources } from '../authoring/define-sources.ts';
import type { Consumer } from '../authoring/once-consumer.ts';

export const sources: Sources;
export const consumer: Consumer | undefined;
