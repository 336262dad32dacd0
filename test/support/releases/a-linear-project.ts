/** Release 0.21.0, which gives a Linear project's updates their usual ID, and the current code on one stack. */
import { createHmac } from 'node:crypto';
import { expect } from 'vitest';
import { epochMs, toIso } from '../../../lambda/core/time.ts';
import { createReceiveFunction } from '../../../lambda/entry/receive-function.ts';
import { createWorkFunction } from '../../../lambda/entry/work-function.ts';
import * as api from '../../../lambda/oncehook.ts';
import { toApiEvent } from '../api-event.ts';
import { CONFIG, TABLES } from '../config.ts';
import { createTestSystem, HISTORY_QUEUE } from '../history/test-system.ts';
import { HISTORY_CONFIG } from '../history-table.ts';
import { createMemoryBodies } from '../memory-bodies.ts';
import { EVENTS, MAX_ATTEMPTS } from '../receiver.ts';
import { invocationOf, loadRuntime, partsOf } from './previous-runtime.ts';

const RELEASES = { older: loadRuntime('0.21.0'), current: { ...api, createReceiveFunction, createWorkFunction } };
export type Release = keyof typeof RELEASES;

/** Creates a source `linear` with history, whose commits are counted by the name of the update. */
export async function aLinearProject(source: object = {}) {
  /** How the handler fails for each update, until the entry is deleted. */
  const failures = new Map<string, 'failed' | 'parked' | 'postponed' | undefined>();

  function sourcesOf(runtime: typeof api) {
    const count: api.Handler<{ data: { name: string } }> = async ({ body: { data } }, work) => {
      const failure = failures.get(data.name);
      if (failure === 'parked') throw new runtime.Permanent('refused');
      if (failure === 'postponed') throw new runtime.RetryLater(30, 'busy');
      if (failure === 'failed') throw new Error('unavailable');
      const add = { UpdateExpression: 'ADD commits :one', ExpressionAttributeValues: { ':one': 1 } };
      work.write({ Update: { TableName: TABLES.accounts, Key: { accountId: data.name }, ...add } });
    };
    return runtime.defineSources({
      linear: { provider: api.linear(), process: 'inline', on: { Project: count }, ...source },
    });
  }

  const h = await createTestSystem({ sources: sourcesOf(api) });
  const { clock, queues } = h;
  const { objects } = createMemoryBodies();
  const functionsOf = (runtime: (typeof RELEASES)['older']) => {
    const config = { ...CONFIG, maxAttempts: MAX_ATTEMPTS };
    const parts = {
      ...partsOf(h),
      sources: sourcesOf(runtime),
      sqs: queues.client,
      secretsManager: { send: async () => ({ SecretString: '{"linear":["secret"]}' }) },
      history: { ...HISTORY_CONFIG, objects, withTimeout: <T>(write: Promise<T>) => write },
    };
    return { receive: runtime.createReceiveFunction(config, parts), work: runtime.createWorkFunction(config, parts) };
  };
  const functions = { older: functionsOf(RELEASES.older), current: functionsOf(RELEASES.current) };
  const startedAt = clock.now();

  return {
    ...h,
    failures,
    /**
     * Creates an update, and returns a function that delivers it. Each delivery has another body.
     * @param revision Updates with one revision have one `data.updatedAt`.
     */
    update(name: string, revision = 0) {
      clock.advance(1000);
      const data = { id: 'p-1', updatedAt: toIso(epochMs(startedAt + revision)), name };
      const event = { action: 'update', type: 'Project', createdAt: toIso(clock.now()), data };
      return async (release: Release): Promise<number> => {
        clock.advance(1000);
        const body = JSON.stringify({ ...event, webhookTimestamp: clock.now() });
        const headers = { 'linear-signature': createHmac('sha256', 'secret').update(body).digest('hex') };
        const { statusCode } = await functions[release].receive(
          toApiEvent('linear', { body, headers }),
          invocationOf(h),
        );
        expect(statusCode).not.toBe(401);
        return statusCode;
      };
    },
    /** Gives the release's worker every message that is due. */
    async work(release: Release): Promise<void> {
      for (const queue of [EVENTS, HISTORY_QUEUE]) {
        for (let message = queues.receive(queue, 720_000); message; message = queues.receive(queue, 720_000)) {
          const { batchItemFailures } = await functions[release].work({ Records: [message] }, invocationOf(h));
          if (batchItemFailures.length === 0) queues.delete(queue, message.messageId);
        }
      }
    },
    commits: async (): Promise<Record<string, unknown>> =>
      Object.fromEntries((await h.stage.items('accounts')).map(({ accountId, commits }) => [accountId, commits])),
  };
}
