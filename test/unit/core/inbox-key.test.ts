import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { bodyEventId, inboxEventId, inboxKey, outboxId, sha256Hex } from '../../../lambda/core/inbox/inbox-key.ts';

describe('the inbox event ID', () => {
  it.each([
    ['e'.repeat(256), true],
    ['e'.repeat(257), false],
    ['é'.repeat(128), true],
    [`${'é'.repeat(128)}e`, false],
    ['body_x', false],
    ['sha256_x', false],
    ['Body_x', true],
    ['evt_body_x', true],
  ])("is the provider's ID %.20j… or its hash, depending on the ID's length and prefix (unchanged: %s)", (id, kept) => {
    expect(inboxEventId(id) === id).toBe(kept);
    if (!kept) expect(inboxEventId(id)).toMatch(/^sha256_[0-9a-f]{64}$/);
  });

  it('differs for any two different provider IDs', async () => {
    await fc.assert(
      fc.property(fc.string({ unit: 'binary' }), fc.string({ unit: 'binary' }), (one, other) => {
        fc.pre(one !== other);
        expect(inboxEventId(one)).not.toBe(inboxEventId(other));
      }),
    );
  });

  it('differs for IDs with different lone surrogates', () => {
    expect(inboxEventId('\ud800')).not.toBe(inboxEventId('\ud801'));
  });

  it.each([
    ['short', '\ud800'],
    ['of more than 256 bytes', `\ud800${'x'.repeat(300)}`],
  ])('for an ID with a lone surrogate (%s) differs from that for its escaped form', (_length, id) => {
    const escaped = JSON.stringify(id);

    expect(inboxEventId(id)).toMatch(/^sha256_[0-9a-f]{64}$/);
    expect(inboxEventId(id)).not.toBe(inboxEventId(escaped));
    expect(inboxEventId(id)).not.toBe(`sha256_${sha256Hex(escaped)}`);
    expect(inboxEventId(id)).not.toBe(inboxEventId(`\u00ff${escaped}`));
  });

  it('cannot collide with the body-hash ID of an event that has no ID', () => {
    const hash = 'a'.repeat(64);

    expect(inboxEventId(bodyEventId(hash))).not.toBe(bodyEventId(hash));
  });
});

describe('outbox IDs', () => {
  it('stay distinct when an event ID contains the separator', () => {
    const ids = new Set([
      outboxId(inboxKey('s', 'a'), 1),
      outboxId(inboxKey('s', 'a#1'), 1),
      outboxId(inboxKey('s', 'a'), 11),
      outboxId(inboxKey('s', 'a#1'), 11),
    ]);

    expect(ids.size).toBe(4);
  });
});
