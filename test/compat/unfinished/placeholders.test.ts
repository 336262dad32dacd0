/** A WhatsApp placeholder shares its ID with the text. In the shape `taken-over`, it could take over the text's row. */
import { describe, expect, it } from 'vitest';
import { type Handler, hours } from '../../../lambda/oncehook.ts';
import { type Application, addTo, CURRENT, twoReleases } from '../../support/releases/two-releases.ts';
import { batchOf, PLACEHOLDER, TEXT } from '../../support/whatsapp.ts';
import { storedStates } from './stored-states.ts';

const { shapes, open } = storedStates('placeholders');

/** How the handler fails for each type of message. */
type Failures = Readonly<Record<string, 'failed' | 'parked' | 'postponed' | undefined>>;

async function aNumber(source: object) {
  const failing = (failures: Failures): Application => ({
    sources({ defineSources, meta, Permanent, RetryLater }) {
      const messages: Handler = async ({ type }, work) => {
        const name = type.replace('messages.', '');
        if (failures[name] === 'parked') throw new Permanent('refused');
        if (failures[name] === 'postponed') throw new RetryLater(30, 'busy');
        if (failures[name] === 'failed') throw new Error('unavailable');
        work.write(addTo(name, 1));
      };
      return defineSources({ whatsapp: { provider: meta(), on: { messages }, ...source } });
    },
  });
  const stack = await twoReleases(failing({}));
  const rows = async () => (await stack.stage.items('inbox')).filter(({ id }) => id === 'whatsapp#wamid.A');
  async function recover(): Promise<void> {
    await stack.current.pass(hours(2));
    await stack.run('dlq redrive --all --yes');
    await stack.current.pass(hours(2));
  }
  return { ...stack, failing, rows, recover };
}

describe.each(['inline', 'queued'])('processed %s', (process) => {
  it.each([undefined, 'failed', 'postponed'] as const)(
    "a placeholder that took over the text's row finishes it after a redrive (first attempt: %s)",
    async (failure) => {
      const h = await open(
        ['taken-over', `${process}, parked`],
        () => aNumber({ process }),
        async ({ on, failing, clock }, runtime) => {
          const release = on(runtime, failing({ text: 'failed', unsupported: 'parked' }));
          await release.deliver('whatsapp', batchOf(TEXT)).then(release.work);
          clock.advance(11_000);
          await release.deliver('whatsapp', batchOf(PLACEHOLDER));
          await release.pass(hours(1));
        },
      );
      expect([h.queued(), await h.rows(), h.parked()]).toMatchObject([
        [],
        [{ type: 'messages.text', status: 'parked' }],
        [{ types: ['messages.unsupported', 'messages'] }],
      ]);

      h.clock.advance(1);
      h.redrive('command line');
      await h.on(CURRENT, h.failing({ unsupported: failure })).work();
      await h.current.pass(failure === undefined ? 0 : hours(1));

      expect([await h.balances(), await h.rows()]).toMatchObject([{ unsupported: 1 }, [{ status: 'processed' }]]);
    },
  );

  it("a placeholder that took over a discarded text's row keeps its retries", async () => {
    const h = await open(
      ['taken-over', `${process}, discarded`],
      () => aNumber({ process, retryFor: hours(1) }),
      async ({ on, failing, clock }, runtime) => {
        const release = on(runtime, failing({ text: 'parked', unsupported: 'failed' }));
        await release.deliver('whatsapp', batchOf(TEXT)).then(release.work);
        clock.advance(1);
        await release.run('dlq discard --source whatsapp --reason spam --yes');
        clock.advance(1);
        await release.deliver('whatsapp', batchOf(PLACEHOLDER)).then(release.work);
      },
    );
    expect([await h.rows(), h.parked()]).toMatchObject([[{ type: 'messages.text', status: 'failed' }], []]);

    await h.recover();

    expect([await h.balances(), await h.rows()]).toMatchObject([{ unsupported: 1 }, [{ status: 'processed' }]]);
  });

  describe.each(shapes)('in the shape %s', (shape) => {
    it.each([
      ['a failed placeholder', [PLACEHOLDER], 'failed'],
      ['a parked placeholder', [PLACEHOLDER], 'parked'],
      ['a failed placeholder and text', [PLACEHOLDER, TEXT], 'failed'],
    ] as const)('%s and a new delivery of the text commit once', async (state, messages, failure) => {
      const h = await open(
        [shape, `${process}, ${state}`],
        () => aNumber({ process }),
        async ({ on, failing }, runtime) => {
          const release = on(runtime, failing({ text: failure, unsupported: failure }));
          await release.deliver('whatsapp', batchOf(...messages)).then(release.work);
        },
      );

      await h.current.deliver('whatsapp', batchOf(TEXT));
      await h.recover();

      expect(Object.values(await h.balances())).toEqual([1]);
      expect([await h.rows(), h.queued(), h.parked()]).toMatchObject([[{ status: 'processed' }], [], []]);
    });
  });
});
