import { describe, expect, it } from 'vitest';
import { hmac, standardWebhooks, svix } from '../../../../lambda/oncehook.ts';
import { eventsIn, sourceOf } from '../../../support/providers/delivery.ts';

const BARE = { header: 'x-signature', id: 'body-hash', redelivers: true } as const;

it.each([
  { urlCheck: 'POST' },
  { urlCheck: 'form:' },
  { urlCheck: 'form:ping=1' },
  { urlCheck: 'form:ping&token' },
  { urlCheck: 'not-form:ping' },
  { defaultType: ' ' },
  { defaultType: 'order.*' },
])('a generic preset throws for %j', (option) => {
  expect(() => hmac({ ...BARE, ...(option as object) })).toThrow(`needs ${Object.keys(option)} to be`);
});

describe('a body that is not parsed', () => {
  it('cannot hold the ID if it is raw', () => {
    expect(() => hmac({ ...BARE, body: 'raw', id: '$.id' })).toThrow('cannot read fields');
  });

  it('can have its ID in a header', () => {
    const source = sourceOf(hmac({ ...BARE, body: 'text', id: 'header:x-id' }));

    expect(eventsIn(source, { headers: { 'x-id': 'e1' }, body: '<order/>' })).toMatchObject([{ eventId: 'e1' }]);
  });

  it('is accepted by standardWebhooks()', () => {
    const source = sourceOf(standardWebhooks({ body: 'text' }));

    expect(eventsIn(source, { headers: { 'webhook-id': 'e1' }, body: '<order/>' })).toMatchObject([
      { eventId: 'e1', body: '<order/>' },
    ]);
  });
});

it('svix() takes the type from event_type if the body has no type', () => {
  expect(eventsIn(sourceOf(svix()), { body: { event_type: 'paid' } })).toMatchObject([{ types: ['paid'] }]);
});

it('hmac() gives defaultType to a batch entry that lacks the configured type', () => {
  const source = sourceOf(hmac({ ...BARE, batch: '$', type: '$.type', defaultType: 'note' }));

  expect(eventsIn(source, { body: '[{}]' })).toMatchObject([{ types: ['note'] }]);
});
