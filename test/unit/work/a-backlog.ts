import type { SourceDefinition } from '../../../lambda/authoring/source.ts';
import { defineSources, type Handler, hmac, hours } from '../../../lambda/oncehook.ts';
import { T0 } from '../../support/manual-clock.ts';
import { createReceiver, EVENTS, type Receiver } from '../../support/receiver.ts';

/** One run of the handler, with its time in seconds since the start of the test. */
export interface Run {
  readonly id: string;
  readonly at: number;
}

export interface Backlog extends Receiver {
  readonly runs: readonly Run[];
  /** Returns the error that the handler throws for an event, if any. */
  failure: (id: string) => unknown;
  deliver(id: string, more?: object): Promise<unknown>;
  /** Gives the worker each message as it becomes visible, until `seconds` after the start. */
  runUntil(seconds: number): Promise<void>;
  timesOf(id: string): readonly number[];
}

type Definition = Partial<SourceDefinition<Record<string, never>>>;

export const provider = hmac({ header: 'x-signature', id: '$.id', type: '$.type', redelivers: true });

/** A receiver with one queued source, `shop`, whose failures are retried for 20 hours. */
export async function createBacklog(define: (note: Handler<never>) => Definition = () => ({})): Promise<Backlog> {
  const runs: Run[] = [];
  const note: Handler<never> = async ({ id }) => {
    runs.push({ id, at: (receiver.clock.now() - T0) / 1000 });
    const error = backlog.failure(id);
    if (error !== undefined) throw error;
  };
  const shop = { provider, on: { note }, process: 'queued', retryFor: hours(20), ...define(note) } as const;
  const receiver = await createReceiver(defineSources({ shop }), { shop: ['test-secret-1'] }, 100_000);
  const backlog: Backlog = {
    ...receiver,
    runs,
    failure: () => undefined,
    deliver: (id, more) => receiver.sendSigned('shop', { body: JSON.stringify({ id, type: 'note', ...more }) }),
    async runUntil(seconds) {
      const end = T0 + Math.round(seconds * 1000);
      for (;;) {
        await receiver.workAll();
        const next = Math.min(end, ...receiver.queues.messages(EVENTS).map(({ visibleAt }) => visibleAt));
        if (receiver.clock.now() >= end) return;
        receiver.clock.advance(next - receiver.clock.now());
      }
    },
    timesOf: (id) => runs.filter((run) => run.id === id).map(({ at }) => at),
  };
  return backlog;
}

export const down = (): Error => new Error('the API is down');
