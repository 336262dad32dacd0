import { describe, expect, it } from 'vitest';
import { describeSources } from '../../../lambda/authoring/describe-entry.ts';
import { defineSources, type HmacOptions, hmac } from '../../../lambda/oncehook.ts';
import { testReceiver } from '../../../packages/local/testing.ts';

const preset = (options: Pick<HmacOptions, 'id'> & Partial<HmacOptions>) =>
  hmac({ header: 'x-signature', type: '$.event', redelivers: true, ...options });
const handle = async () => {};
const booking = (event: string, uri: string) => ({ event, payload: { uri } });

describe('an event ID of several fields', () => {
  it('tells apart the events of one booking and the bookings of one type', async () => {
    const provider = preset({ id: [['$.event', '$.payload.uri']] });
    await using receiver = await testReceiver({ sources: defineSources({ cal: { provider, on: { '*': handle } } }) });

    for (const [event, uri] of [
      ['created', 'a'],
      ['created', 'b'],
      ['canceled', 'a'],
      ['created', 'a'],
    ] as const)
      await receiver.send('cal', booking(event, uri));

    expect(receiver.outcomes.map(({ id, outcome }) => `${id} ${outcome}`)).toEqual([
      'created|a processed',
      'created|b processed',
      'canceled|a processed',
      'created|a duplicate',
    ]);
  });

  it('shows its headers to handlers, and must not include the signature', () => {
    expect(preset({ id: [['header:x-shop', '$.id'], '$.uuid'] }).headers).toContain('x-shop');
    expect(() => preset({ id: [['header:x-signature', '$.id']] })).toThrow('must not read or show x-signature');
  });

  it.each([[[[]]], [[['$.id', 'entry-hash']]], [[[['$.id']]]]])('is rejected as %j', (id) => {
    expect(() => preset({ id: id as never })).toThrow('hmac() needs id');
  });
});

describe('an event ID that is the event type', () => {
  it.each<[string, Parameters<typeof preset>[0], string]>([
    ['the first of two locations', { id: ['$.event', '$.payload.uri'] }, '*'],
    ['the only location', { id: '$.event' }, 'invitee.created'],
    ['a header', { id: 'header:X-Topic', type: 'header:x-topic' }, 'invitee.created'],
    ['a part of the type', { id: '$.action', type: [['$.kind', '$.action']] }, 'invitee.created'],
    ['all parts of the type', { id: [['$.kind', '$.action']], type: [['$.kind', '$.action']] }, 'invitee.created'],
  ])('is rejected as %s', (_title, options, key) => {
    expect(() => defineSources({ cal: { provider: preset(options), on: { [key]: handle } } })).toThrow(
      /source "cal": the event ID is read from .+ every later event of a type would be dropped/,
    );
  });

  it("is accepted if the source's id function replaces it", () => {
    const cal = { provider: preset({ id: '$.event' }), id: () => 'own', on: { created: handle } };

    expect(describeSources(defineSources({ cal }))[0]?.hasTypeAsId).toBe(false);
  });

  it.each([[['$.id']], [['$.uuid', '$.id']]] as const)('is only reported at synthesis for a wildcard and %j', (id) => {
    const sources = defineSources({ cal: { provider: preset({ id, type: id }), on: { '*': handle } } });

    expect(describeSources(sources)[0]?.hasTypeAsId).toBe(true);
  });
});
