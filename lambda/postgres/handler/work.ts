import type { Work } from '../../core/handler/handler.ts';
import { invalidWork } from '../../process/handler/writes.ts';
import type { PrepareWork, SqlWork } from './types.ts';

const unavailable = (member: string, advice: string) => (): never => {
  throw invalidWork(`work.${member} is not available here. ${advice}`);
};

/**
 * Stubs for members that are unavailable in SQL handlers. They are not in the public types, but explain the mistake to
 * JavaScript users and in handlers ported from DynamoDB.
 */
const MISPLACED = {
  write: unavailable(
    'write',
    'A SQL handler commits to PostgreSQL only; emit a message and write to DynamoDB in its consumer.',
  ),
  get: unavailable('get', 'Read through work.tx.'),
  query: unavailable('query', 'Read through work.tx.'),
  step: unavailable('step', 'Run steps before the transaction: db.handler({ prepare, apply }).'),
  emit: unavailable('emit', 'Only the transaction of an event handler can emit messages, not `prepare` or a consumer.'),
};

const buildWork = <Members extends object>(work: Work, members: Members) => ({
  ...MISPLACED,
  attempt: work.attempt,
  alsoOnce: work.alsoOnce,
  objectKey: work.objectKey,
  ...members,
  get signal() {
    return work.signal;
  },
});

/** The `work` argument inside the transaction. */
export const buildSqlWork = (work: Work, tx: unknown, isConsumer: boolean): SqlWork<unknown> =>
  buildWork(work, { tx, emit: isConsumer ? MISPLACED.emit : work.emit });

/** The `work` argument of `prepare`. `onName` receives the argument of `alsoOnce`. */
export const buildPrepareWork = (work: Work, onName: (name: string) => void): PrepareWork =>
  buildWork(work, {
    step: work.step,
    alsoOnce(name: string) {
      work.alsoOnce(name);
      onName(name);
    },
  });
