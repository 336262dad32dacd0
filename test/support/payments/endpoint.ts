import { DeleteItemCommand } from '@aws-sdk/client-dynamodb';
import { expect } from 'vitest';
import { INBOX } from '../../../lambda/contract.ts';
import type { EventOutcome } from '../../../lambda/core/outcome.ts';
import { decodeEnvelope } from '../../../lambda/core/queue/envelope-codec.ts';
import { type Consumer, defineSources, type Handler, type Sources, stripe } from '../../../lambda/oncehook.ts';
import { TABLES } from '../config.ts';
import type { DynamoStage } from '../dynamodb-stage.ts';
import { createPipeline } from '../postgres/pipeline.ts';
import type { Faults } from './faults.ts';
import type { SaleEvent } from './simulate-stripe.ts';

/** The exports of a template's `lambda/webhooks.ts`. */
export interface Webhooks {
  readonly sources: Sources;
  readonly consumer: Consumer;
}

/** A template's handlers behind the receiver, the worker and the consumer. */
export interface Endpoint {
  readonly stage: DynamoStage;
  /** The payload of every committed message. */
  readonly receipts: readonly object[];
  readonly warnings: readonly string[];
  parkedIds(): Set<string>;
  /** Sets the time, and deletes expired inbox rows as DynamoDB would. Returns how many processed rows are left. */
  skipTo(epochMs: number): Promise<number>;
  /** Delivers the events concurrently, and retries until each is acknowledged and the queues are empty. */
  deliver(events: readonly SaleEvent[], corrections: readonly SaleEvent[]): Promise<void>;
}

const FAULTY_PASSES = 3;
const MAX_PASSES = 18;

/** Longer than a lease, and than any delay of a retry. */
const PASS_MS = 3_600_000;

/** @param repair gets a source of its own, because a real repair needs an inbox row, and the model lets those expire */
export async function createEndpoint(
  { sources, consumer }: Webhooks,
  repair: Handler,
  faults: Faults,
): Promise<Endpoint> {
  const repairs = defineSources({
    corrections: { provider: stripe(), olderThanWindow: 'process', on: { '*': repair } },
  });
  const receipts: object[] = [];
  const warnings: string[] = [];
  let lastError = '';
  const ended = (_subject: unknown, outcome: EventOutcome): void => {
    if (outcome.kind === 'processed') warnings.push(...(outcome.warnings ?? []));
    if ('error' in outcome) lastError = JSON.stringify(outcome.error);
  };
  const pipeline = await createPipeline(new Map([...sources, ...repairs]), consumer, faults, {
    config: {
      tables: { accounts: 'accounts', payments: 'payments', entries: 'entries' },
      keyAttributes: { accounts: ['accountId'], payments: ['paymentId'], entries: ['accountId', 'entryId'] },
      // No event runs out of attempts, so only a handler's decision parks one.
      maxAttempts: 100,
    },
    telemetry: { eventEnded: ended, messageEnded: ended },
    invocationMs: 29_000,
  });
  const { stage } = pipeline;
  return {
    stage,
    receipts,
    warnings,
    parkedIds: () => new Set(pipeline.parked().map(({ body }) => decodeEnvelope(body).eventId)),
    async skipTo(epochMs) {
      pipeline.advance(epochMs - pipeline.now());
      const rows = await stage.items('inbox');
      const expired = rows.filter((row) => Number(row[INBOX.ttlAttribute]) * 1000 <= epochMs);
      for (const { id } of expired) {
        await stage.client.send(new DeleteItemCommand({ TableName: TABLES.inbox, Key: { id: { S: String(id) } } }));
      }
      return (await stage.items('inbox')).filter(({ status }) => status === 'processed').length;
    },
    async deliver(events, corrections) {
      const unacknowledged = new Set([...corrections, ...events]);
      const send = async (event: SaleEvent): Promise<void> => {
        const source = corrections.includes(event) ? 'corrections' : 'stripe';
        if (await pipeline.deliver(source, event.payload.id, event.payload)) unacknowledged.delete(event);
      };
      for (let pass = 0; unacknowledged.size + (await pipeline.pending()) > 0; pass += 1) {
        expect(pass, `the queues drain (last error: ${lastError})`).toBeLessThan(MAX_PASSES);
        faults.isEnabled = pass < FAULTY_PASSES;
        for (const { topic, payload } of await stage.items('outbox')) {
          expect(topic).toBe('receipt.requested');
          receipts.push(JSON.parse(String(payload)));
        }
        const queued = await pipeline.poll();
        await Promise.all([...[...unacknowledged].map(send), ...queued.map((run) => run())]);
        pipeline.advance(PASS_MS);
      }
      faults.isEnabled = true;
    },
  };
}
