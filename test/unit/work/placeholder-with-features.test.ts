/** The wait of a WhatsApp placeholder, with each kind of handler, with tenants and in a batch that the worker splits. */
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { defineSources, forward, hours, meta, publish } from '../../../lambda/oncehook.ts';
import { fromPglite, postgres } from '../../../lambda/postgres.ts';
import { testReceiver } from '../../../packages/local/testing.ts';
import { aWhatsAppNumber } from '../../support/history/a-whatsapp-number.ts';
import { startPglite } from '../../support/pglite.ts';
import { startRoute } from '../../support/route-server.ts';
import { batchOf, MANY_OTHERS, PLACEHOLDER, TEXT } from '../../support/whatsapp.ts';

const pglite = await startPglite();
afterAll(() => pglite.close());

type Receiver = Awaited<ReturnType<typeof testReceiver>>;

const typeIn = (payload: unknown) => /"type":"(text|unsupported)"/.exec(JSON.stringify(payload))?.[1];

/** Each kind fails while `isDown` says so. `applied` lists the types of the messages that took effect. */
const KINDS = {
  async tenants(isDown: () => boolean) {
    const handle = async ({ body }: { body: unknown }, work: { emit(topic: string, payload: string): void }) => {
      if (isDown()) throw new Error('unavailable');
      work.emit('saved', typeIn(body) ?? '');
    };
    return {
      handle,
      source: { findTenant: (id: string) => ({ id, secrets: `secret-${id}` }) },
      applied: async ({ messages }: Receiver) => messages.map(({ payload }) => payload),
    };
  },
  async forward(isDown: () => boolean) {
    const applied: unknown[] = [];
    const route = await startRoute((response, _count, { body }) => {
      if (!isDown()) applied.push(typeIn(JSON.parse(body.toString())));
      response.writeHead(isDown() ? 500 : 200).end();
    });
    onTestFinished(route.close);
    return {
      handle: forward(route.url, { secret: 'app', signature: 'standard-webhooks' }),
      applied: async () => applied,
    };
  },
  async publish(isDown: () => boolean) {
    const handle = publish('audit', {
      type({ body }) {
        if (isDown()) throw new Error('unavailable');
        return typeIn(body);
      },
    });
    return {
      handle,
      options: { targets: { audit: 'queue' }, redirectSdk: false },
      applied: async ({ published }: Receiver) => published.map(({ type }) => type),
    };
  },
  async SQL(isDown: () => boolean) {
    await pglite.exec('drop schema if exists oncehook cascade; drop table if exists log; create table log (type text)');
    const db = postgres<Pick<typeof pglite, 'query'>>(() => Promise.reject(new Error('tests do not connect')));
    const handle = db.handler(async ({ body }, work) => {
      await work.tx.query('insert into log values ($1)', [typeIn(body)]);
      if (isDown()) throw new Error('unavailable');
    });
    return {
      handle,
      options: { postgres: { db, database: fromPglite(pglite) } },
      applied: async () => (await pglite.query<{ type: string }>('table log')).rows.map(({ type }) => type),
    };
  },
};

describe.each(['inline', 'queued'] as const)('processed %s', (process) => {
  // `forward` always queues its events.
  const kinds = Object.entries(KINDS).filter(([name]) => name !== 'forward' || process === 'queued');

  describe.each(kinds)('with %s', (name, create) => {
    async function aNumber() {
      const dependency = { isDown: false };
      const { handle, applied, source, options } = Object(await create(() => dependency.isDown));
      const whatsapp = { provider: meta(), process, retryFor: hours(20), on: { messages: handle }, ...source };
      const secrets = { app: `whsec_${Buffer.alloc(24).toString('base64')}` };
      const receiver = await testReceiver({ sources: defineSources({ whatsapp }), secrets, ...options });
      onTestFinished(receiver.close);
      const post = (message: object, tenant = 'acme') =>
        receiver.send('whatsapp', batchOf(message), name === 'tenants' ? { tenant } : {});
      return { receiver, dependency, post, applied: () => applied(receiver) };
    }

    it.each([
      ['follows its placeholder', 2000],
      ['waits in the queue with its placeholder', undefined],
    ])('applies the text that %s', async (_title, gap) => {
      const { receiver, post, applied } = await aNumber();

      await post(PLACEHOLDER);
      if (gap !== undefined) await receiver.advance(gap);
      await post(TEXT);
      await receiver.drain();

      expect([await applied(), receiver.parked]).toEqual([['text'], []]);
    });

    it('leaves a failed text its retries', async () => {
      const { receiver, dependency, post, applied } = await aNumber();
      dependency.isDown = true;
      await post(TEXT);
      await receiver.advance(hours(1));

      dependency.isDown = false;
      await post(PLACEHOLDER);
      await receiver.drain();

      expect([await applied(), receiver.parked]).toEqual([['text'], []]);
    });

    it('applies a placeholder without content after a minute', async () => {
      const { receiver, post, applied } = await aNumber();

      await post(PLACEHOLDER);
      await receiver.advance(59_999);
      expect(await applied()).toEqual([]);
      await receiver.advance(1);

      expect(await applied()).toEqual(['unsupported']);
    });

    if (name !== 'tenants') return;
    it("does not drop a placeholder for another tenant's text", async () => {
      const { receiver, post, applied } = await aNumber();

      await post(PLACEHOLDER, 'acme');
      await post(TEXT, 'acme2');
      await receiver.drain();

      expect(await applied()).toEqual(['text', 'unsupported']);
    });
  });
});

describe('in a batch that the worker splits', () => {
  it.each([
    ['handled', 'messages.unsupported'],
    ['ignored', 'messages.sticker'],
  ])('a placeholder that is %s leaves the ID and the history record to a later text', async (_title, type) => {
    const h = await aWhatsAppNumber({
      types: ['messages.text', 'messages.image', type],
      source: { process: 'queued' },
    });

    await h.post(PLACEHOLDER, ...MANY_OTHERS);
    expect(h.queued()).toMatchObject([{ itemIndex: 'all' }]);
    await h.pass(2000);
    await h.post(TEXT);
    await h.pass(hours(1));

    expect([await h.commits(), await h.typeInHistory()]).toEqual([{ text: 1, image: 101 }, 'text']);
  });

  it.each([
    ['with its text is dropped', [TEXT], { text: 1 }],
    ['without content is applied', [], { unsupported: 1 }],
  ])('a placeholder %s', async (_title, content, commits) => {
    const h = await aWhatsAppNumber({ source: { process: 'queued' } });

    await h.post(PLACEHOLDER, ...MANY_OTHERS, ...content);
    await h.pass(hours(1));

    expect(await h.commits()).toEqual({ ...commits, image: 101 });
  });
});
