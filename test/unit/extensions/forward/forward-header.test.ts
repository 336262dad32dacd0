import { describe, expect, it } from 'vitest';
import { days, epochMs, plus, toEpochSeconds } from '../../../../lambda/core/time.ts';
import {
  FORWARD_HEADER,
  signForwardHeader,
  verifyForwardHeader,
} from '../../../../lambda/extensions/forward/protocol/forward-header.ts';
import {
  decodeRouteMark,
  encodeRouteMark,
  type RouteMark,
} from '../../../../lambda/extensions/forward/protocol/route-mark.ts';

const SECRET = 'app secret';
const deadline = epochMs(1_800_000_000_000);
const attempt = {
  key: 'stripe#evt_1',
  generation: 3,
  lock: { key: 'cus_é', epoch: 7 },
  deadline,
  recordExpiresAt: toEpochSeconds(plus(deadline, days(30))),
};
const request = { headers: { 'x-event': 'paid', 'content-type': 'application/json' }, body: Buffer.from('{"a":1}') };

/** Computed with Python's hmac module. Deployed applications verify this format, so it must not change. */
const VERSION_1 =
  'v1.eyJrZXkiOiJzdHJpcGUjZXZ0XzEiLCJnZW5lcmF0aW9uIjozLCJsb2NrS2V5IjoiY3VzX8OpIiwiZXBvY2giOjcsImRlYWRsaW5lIjoxODAwMDAwMDAwMDAwLCJyZWNvcmRFeHBpcmVzQXQiOjE4MDI1OTIwMDAsImhlYWRlcnMiOiJjb250ZW50LXR5cGUgeC1ldmVudCIsImhlYWRlcnNIYXNoIjoidTJ6YjZaalIwSWlRbmc2bVUxSU53bFBseVFlT29NaXlSSHYzZXpuOVB5YyIsImJvZHlIYXNoIjoiQVZxOWYxekZlaTNaUzNXUThFcllDRUp6a0Y3alBzWE92cTVpSjJxWC1HSSJ9.sTueOIgufD1-m0p-NzgtqgrJJrnRtyG5mQyqUPkOdjc';

function verify({ headers = {}, readBody = async () => request.body, secrets = [SECRET], now = deadline }) {
  const all: Record<string, string | undefined> = { ...request.headers, [FORWARD_HEADER]: VERSION_1, ...headers };
  return verifyForwardHeader({ header: (name) => all[name], readBody }, secrets, now);
}

describe('the oncehook-forward header', () => {
  it('matches the test vector for version 1', () => {
    expect(signForwardHeader(attempt, request, SECRET)).toBe(VERSION_1);
  });

  it('is valid under any listed secret until 60 seconds after its deadline', async () => {
    const verdict = await verify({ secrets: ['new', SECRET], now: plus(deadline, 60_000) });

    expect(verdict).toEqual({ kind: 'valid', attempt, body: request.body });
  });

  it.each([
    ['missing', { headers: { [FORWARD_HEADER]: undefined } }],
    ['malformed', { headers: { [FORWARD_HEADER]: '' } }],
    ['unknown-version', { headers: { [FORWARD_HEADER]: VERSION_1.replace('v1', 'v2') } }],
    ['wrong-secret', { secrets: ['other'], readBody: () => Promise.reject(new Error('the body was read')) }],
    ['wrong-secret', { secrets: [''], headers: { [FORWARD_HEADER]: signForwardHeader(attempt, request, '') } }],
    ['expired', { now: plus(deadline, 60_001) }],
    ['altered', { headers: { 'x-event': 'refunded' } }],
    ['altered', { headers: { 'x-event': undefined } }],
    ['altered', { readBody: async () => Buffer.from('{"a":2}') }],
  ])('is rejected with the reason %s (case %#)', async (reason, change) => {
    expect(await verify(change)).toMatchObject({ kind: 'rejected', reason });
  });

  it('is rejected when any one character changes', async () => {
    const characters = [...VERSION_1];
    for (const [n, character] of characters.entries()) {
      const changed = characters.with(n, character === 'A' ? 'B' : 'A').join('');

      expect((await verify({ headers: { [FORWARD_HEADER]: changed } })).kind).toBe('rejected');
    }
  });
});

describe('the codec of the oncehook-route response header', () => {
  it.each<[string, RouteMark]>([
    ['v1 applied', { kind: 'applied' }],
    ['v1 already-applied', { kind: 'already-applied' }],
    ['v1 rolled-back', { kind: 'rolled-back' }],
    ['v1 busy', { kind: 'busy' }],
    ['v1 database-unavailable', { kind: 'database-unavailable' }],
    ['v1 lower-epoch 1800000000000', { kind: 'lower-epoch', epoch: 1_800_000_000_000 }],
    ['v1 rejected expired', { kind: 'rejected', reason: 'expired' }],
    ['v1 misconfigured missing-table', { kind: 'misconfigured', reason: 'missing-table' }],
  ])('encodes and decodes %s', (value, mark) => {
    expect([encodeRouteMark(mark), decodeRouteMark(value)]).toEqual([value, mark]);
  });

  it.each([undefined, 'v2 applied', 'v1 other', 'v1 lower-epoch 1e30', 'v1 rejected jo@example.com'])(
    'treats the invalid value %s as absent',
    (value) => {
      expect(decodeRouteMark(value)).toBeUndefined();
    },
  );
});
