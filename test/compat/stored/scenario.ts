/** The application that the recorder and the tests share. */
import type { PGlite } from '@electric-sql/pglite';
import type { SourceRule } from '../../../lambda/core/handler/handler.ts';
import type * as Postgres from '../../../lambda/postgres.ts';
import { anEvent } from '../../support/events.ts';
import type { Protocol } from '../../support/protocol.ts';

interface Change {
  readonly version: number;
  readonly name?: string;
  readonly scope?: string;
  /** The other sources in that scope. */
  readonly peers?: readonly string[];
}

/** Returns a function that delivers a change to an ordered SQL handler and returns the outcome. */
export function createSqlSender({ postgres, fromPglite }: typeof Postgres, pglite: PGlite, protocol: Protocol) {
  const db = postgres(() => fromPglite(pglite));
  return async (source: string, eventId: string, resource: string, { version, name, scope, peers }: Change) => {
    const rule: SourceRule<never> = {
      ...(peers !== undefined && { orderPeers: peers }),
      order: { resource: () => resource, sequence: () => version, ...(scope !== undefined && { scope }) },
      handle: db.handler(async (_event, work) => {
        if (name !== undefined) work.alsoOnce(name);
        await work.tx.query('insert into applied values ($1)', [eventId]);
        work.emit('changed', { eventId, amount: 2n ** 64n });
        return { version };
      }),
    };
    return (await protocol.process(anEvent({ source, eventId }), rule)).kind;
  };
}
