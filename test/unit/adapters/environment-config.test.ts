import { afterEach, describe, expect, it, vi } from 'vitest';
import { loadConfig } from '../../../lambda/adapters/environment-config.ts';

const attempts = (otherwise: number | (() => Promise<number>)) =>
  loadConfig({
    environmentVariableSelector: ({ AWS_MAX_ATTEMPTS: given }) => (given === undefined ? undefined : Number(given)),
    default: otherwise,
  })();

describe('an SDK client setting', () => {
  afterEach(() => {
    vi.unstubAllEnvs();
  });

  it('is read from the environment', async () => {
    vi.stubEnv('AWS_MAX_ATTEMPTS', '7');

    expect(await attempts(3)).toBe(7);
  });

  it.each([
    ['a value', 3],
    ['a function', async () => 3],
  ])('falls back to its default, given as %s, if the environment variable is unset', async (_case, otherwise) => {
    vi.stubEnv('AWS_MAX_ATTEMPTS', undefined);

    expect(await attempts(otherwise)).toBe(3);
  });

  it('is resolved only once, although the client reads it for every request', async () => {
    let looks = 0;
    const read = loadConfig({ environmentVariableSelector: () => ++looks, default: 0 });

    expect([await read(), await read()]).toEqual([1, 1]);
  });
});
