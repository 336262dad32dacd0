import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { defineSources } from '../../../lambda/authoring/define-sources.ts';
import { type Envelope, toEnvelope } from '../../../lambda/core/queue/envelope.ts';
import { createOpenEnvelope } from '../../../lambda/identity/open-envelope.ts';
import { hmac } from '../../../lambda/oncehook.ts';
import { anEvent } from '../../support/events.ts';

const provider = hmac({ header: 'x-signature', batch: '$', id: '$.id', type: '$.type', redelivers: true });
const sources = defineSources({ shop: { provider, on: { note: async () => {} } } });
const source = sources.get('shop') as never;

/** Opens envelopes whose batch body is stored in the bucket, and records each fetch. */
function make(stored: Readonly<Record<string, Uint8Array>>) {
  const fetched: string[] = [];
  const open = createOpenEnvelope({
    async get({ key }) {
      fetched.push(key);
      return stored[key];
    },
  });
  return {
    fetched,
    async bodyOf(key: string, itemIndex: number, more: Partial<Envelope> = {}) {
      const event = toEnvelope(anEvent({ source: 'shop', types: ['note'], itemIndex }));
      const opened = await open(source, { ...event, body: { kind: 'stored', bucket: 'bodies', key }, ...more });
      return opened.kind === 'event' ? opened.event.body : opened.kind;
    },
  };
}
const list = (...events: object[]) => Buffer.from(JSON.stringify(events.map((event) => ({ type: 'note', ...event }))));

describe('a stored body that many queued events share', () => {
  it('is fetched once, even if the events of three deliveries are interleaved', async () => {
    const { fetched, bodyOf } = make({ a: list({ n: 1 }, { n: 2 }), b: list({ n: 3 }, { n: 4 }), c: list({}, {}) });

    const bodies = [];
    for (const place of [0, 1]) for (const key of ['a', 'b', 'c']) bodies.push(await bodyOf(key, place));

    expect(bodies).toMatchObject([{ n: 1 }, { n: 3 }, {}, { n: 2 }, { n: 4 }, {}]);
    expect(fetched).toEqual(['a', 'b', 'c']);
  });

  it('is evicted from the cache after three other bodies have been used', async () => {
    const { fetched, bodyOf } = make({ a: list({}), b: list({}), c: list({}), d: list({}) });

    for (const key of ['a', 'b', 'a', 'c', 'd', 'a', 'b']) await bodyOf(key, 0);

    expect(fetched).toEqual(['a', 'b', 'c', 'd', 'b']);
  });

  it('does not show changes that a handler made to it in an earlier attempt', async () => {
    const { bodyOf } = make({ a: list({ amounts: [1, 2], id: 9_007_199_254_740_991 }) });

    const first = (await bodyOf('a', 0)) as { amounts: number[] };
    first.amounts.pop();

    expect(await bodyOf('a', 0)).toEqual({ type: 'note', id: 9_007_199_254_740_991, amounts: [1, 2] });
  });

  it('is still parsed if it is nested too deeply to be cloned', async () => {
    const deep = `${'['.repeat(20_000)}${']'.repeat(20_000)}`;
    const { bodyOf } = make({ a: Buffer.from(`[{"type":"note","deep":${deep}}]`) });

    expect(await bodyOf('a', 0)).toMatchObject({ type: 'note' });
  });

  it('is cached per content encoding, because the same bytes can arrive with different encodings', async () => {
    const { bodyOf } = make({ a: gzipSync(list({ n: 1 })) });

    expect(await bodyOf('a', 0)).toBe('malformed');
    expect(await bodyOf('a', 0, { contentEncoding: 'gzip' })).toMatchObject({ n: 1 });
  });

  it('that is missing is fetched again for the next event', async () => {
    const { fetched, bodyOf } = make({});

    expect([await bodyOf('a', 0), await bodyOf('a', 1)]).toEqual(['body-gone', 'body-gone']);
    expect(fetched).toHaveLength(2);
  });
});
