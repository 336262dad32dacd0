/** A filter that selects a write by its text would otherwise go stale in silence. */
import { expect, it } from 'vitest';
import { encodeFreshRow } from '../../../lambda/adapters/dynamodb/build-claim.ts';
import { buildSupersede } from '../../../lambda/adapters/dynamodb/build-finish.ts';
import * as inbox from '../../../lambda/adapters/dynamodb/build-inbox-writes.ts';
import * as message from '../../../lambda/adapters/dynamodb/build-message-writes.ts';
import * as operator from '../../../lambda/adapters/dynamodb/build-operator-writes.ts';
import { buildNoteTimeout, buildRelease } from '../../../lambda/adapters/dynamodb/build-release.ts';
import { decodeRecord } from '../../../lambda/adapters/dynamodb/inbox-record.ts';
import type { Claim } from '../../../lambda/core/inbox/claim.ts';
import { anEvent } from '../../support/events.ts';
import { T0 } from '../../support/manual-clock.ts';
import { INBOX_FILTERS, type Write } from '../../tools/model-check/guards.ts';

const event = anEvent({ source: 'outbox:', eventId: 'shop#e1#1' });
const wanted = { event, token: 'second', leaseUntil: T0, expiresAt: undefined, redrivenAt: T0 };
const record = decodeRecord(encodeFreshRow(wanted));
const action = { at: T0, by: 'ada', reason: 'test' };
const row = { ...record.row, redrivenAt: undefined, operatorPark: { ...action, isCurrent: true } };
const claim = { event, token: 'second', notes: {} } as Claim;
const [error, counts] = [
  { name: 'Error', message: 'down' },
  { attempts: 1, failures: 1 },
];
const target = { table: 'inbox', token: 'third' };

it.each([
  [
    'a takeover of a held message',
    ['takesOver'],
    inbox.buildTakeOver('inbox', wanted, row, { ...counts, keepsHold: true }),
  ],
  ['the mark of a shared ID', ['sharesId'], inbox.buildMarkShared('inbox', row, undefined)],
  ['a step', ['steps'], inbox.buildRecordStep('inbox', claim, 'quote', { S: '1' })],
  ['a held sequence', ['holds'], inbox.buildRecordHeldSequence('inbox', claim, 'shop#plan')],
  ["a timeout's note", ['notes'], buildNoteTimeout('inbox', claim, T0, error, counts)],
  ['a release', [], buildRelease('inbox', claim, 'failed', T0, error, counts)],
  ['a finish', [], buildSupersede('inbox', claim, T0, undefined, undefined)],
  [
    'a clear',
    ['clears'],
    operator.buildClear('inbox', record, { ...action, at: '', was: 'failed', processedAt: undefined }),
  ],
  ["an event's park", ['parks'], operator.buildPark('inbox', row, action)],
  ["an event's discard", ['discards'], operator.buildDiscard('inbox', row, action)],
  ["a message's hold", ['marks'], message.buildHold(target, row, action)],
  ["a message's discard", ['marks'], message.buildDiscardMessage(target, row, action, T0)],
])('%s is selected by %j', (_name, expected, write) => {
  const selecting = Object.entries(INBOX_FILTERS).filter(([, isMeant]) => isMeant(write as Write));

  expect(selecting.map(([name]) => name)).toEqual(expected);
});
