import { once } from '../../../lambda/core/once.ts';
import { buildWeb, type WebAssets } from './build-web.ts';

/** Builds the browser app on first use. In the packages, `scripts/build-console.ts` replaces this module with its result. */
export const loadAssets: () => Promise<WebAssets> = once(async () => (await buildWeb()).assets);
