import { existsSync } from 'node:fs';
import { resolve } from 'node:path';

/** The folder of a checkout that has `forward/` and `history/`. Up to 0.14.0, that was `lambda` itself. */
export const extensionsOf = (checkout: string): string =>
  existsSync(resolve(checkout, 'lambda/extensions')) ? 'lambda/extensions' : 'lambda';
