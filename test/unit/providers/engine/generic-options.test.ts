import { describe, expect, it } from 'vitest';
import { hmac, standardWebhooks, standardWebhooksV1a, svix } from '../../../../lambda/oncehook.ts';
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

describe.each([
  ['standardWebhooks', standardWebhooks, 'webhook-id'],
  ['standardWebhooksV1a', standardWebhooksV1a, 'webhook-id'],
  ['svix', svix, 'svix-id'],
])('eventTime of %s()', (_name, preset, idHeader) => {
  const headers = { [idHeader]: 'e1', 'x-time': '1800000002' };
  const body = { timestamp: '2027-01-15T08:00:00Z', completed_at: '2027-01-15T08:00:01Z' };

  it.each([
    [undefined, 1_800_000_000_000],
    [{ from: '$.completed_at', unit: 'iso8601' }, 1_800_000_001_000],
    [{ from: 'header:x-time', unit: 's' }, 1_800_000_002_000],
  ] as const)('with %j is %d', (eventTime, occurredAt) => {
    const source = sourceOf(preset(eventTime && { eventTime }));

    expect(eventsIn(source, { headers, body })).toMatchObject([{ eventId: 'e1', occurredAt }]);
  });

  it('is refused in a credential, or in a body that is not parsed', () => {
    expect(() => preset({ eventTime: { from: 'header:authorization', unit: 's' } })).toThrow('must not read');
    expect(() => preset({ body: 'text', eventTime: { from: '$.at', unit: 's' } })).toThrow('cannot read fields');
  });
});
