/** Runs the testing guide's tests of failing calls and of the clock against the consumer of a new project. */
import assert from 'node:assert/strict';
import { expect, it, onTestFinished, vi } from 'vitest';
import * as testing from '../../../packages/local/testing.ts';
import { blocksOf, textOf } from '../../support/docs/pages.ts';
import { captureWarnings } from '../../support/flows/a-handler-receiver.ts';
import { loadModule, loadSample } from './load-sample.ts';

const CONSUMER = textOf('examples/basic/lambda/consumer.ts');

async function runSampleWith(consumerCode: string, text = 'MAIL_API_URL'): Promise<unknown> {
  captureWarnings();
  const globals = { process: { env: {} }, console: { log() {} } };
  const sample = blocksOf('docs/guides/testing.md').find(({ code }) => code.includes(text)) ?? expect.fail();
  const method = (object: DateConstructor, name: string, fake: never): void => {
    const spy = (name === 'now' ? vi.spyOn(object, name) : vi.spyOn(globalThis, 'fetch')).mockImplementation(fake);
    onTestFinished(() => spy.mockRestore());
  };
  let result: unknown;
  loadModule(sample.code, globals, {
    'node:assert/strict': assert,
    'node:test': {
      test: (_title: string, body: (t: object) => unknown) =>
        (result = body({ mock: { method }, after: onTestFinished })),
    },
    'oncehook-local/testing': testing,
    '../lambda/webhooks.ts': { ...loadSample('// lambda/webhooks.ts'), ...loadModule(consumerCode, globals) },
  });
  return result ?? expect.fail('The sample ran no test.');
}

it('passes', async () => {
  await expect(runSampleWith(CONSUMER)).resolves.toBeUndefined();
});

it('moves Date.now() with the receiver', async () => {
  await expect(runSampleWith(CONSUMER, "(Date, 'now'")).resolves.toBeUndefined();
});

it('fails if the consumer sends no idempotency key', async () => {
  const forgetful = CONSUMER.replace("'idempotency-key'", "'x-other'");

  await expect(runSampleWith(forgetful)).rejects.toThrow('check failed after this schedule');
});
