import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { createCleanup } from '../../base/cleanup.ts';
import { startServices } from '../../emulator/services.ts';
import { openQueueFile } from '../../services/sqs/queue-file.ts';
import { A_LOCATION } from '../fixtures/a-template.ts';

it('locks the data folder only until the services stop, so that the same process can start them again', async () => {
  const dataDirectory = mkdtempSync(join(tmpdir(), 'oncehook-data-'));
  const cleanup = createCleanup();
  onTestFinished(() => cleanup.run().finally(() => rmSync(dataDirectory, { recursive: true })));
  const open = () => openQueueFile(dataDirectory).close();
  await startServices({ location: A_LOCATION, dataDirectory, dynamodbEndpoint: undefined, cleanup, onWarning() {} });
  expect(open).toThrow('another emulator is using');

  await cleanup.run();

  expect(open).not.toThrow();
});
