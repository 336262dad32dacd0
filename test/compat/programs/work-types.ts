/** Uses of `Work`, consumers and presets that compiled with release a26802f7. The type check is their test. */
import { vi } from 'vitest';
import { defineSources, type Handler, onceConsumer, type svix, type Work } from '../../../lambda/oncehook.ts';
import type { PostgresWithRoutes, postgres } from '../../../lambda/postgres.ts';

/** Before `Topics`, a program could type its messages like this. */
export interface TypedWork extends Work {
  emit(topic: 'receipt.requested', payload: { account: string }): void;
}

export const mocked = () => onceConsumer(vi.fn());

declare const double: PostgresWithRoutes<string>;
export const db: ReturnType<typeof postgres<string>> = double;
export const mockedSql = () => db.consumer(vi.fn());

export const sourcesOf = (provider: ReturnType<typeof svix>, paid: Handler<{ id: string }>) =>
  defineSources<{ shop: { paid: { id: string } } }>({ shop: { provider, on: { paid } } });
