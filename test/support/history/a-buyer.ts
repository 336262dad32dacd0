import { gunzipSync } from 'node:zlib';
import { decodeEnvelope } from '../../../lambda/core/queue/envelope-codec.ts';
import { hours } from '../../../lambda/core/time.ts';
import { type Handler, Permanent } from '../../../lambda/oncehook.ts';
import { CONFIG, TABLES } from '../config.ts';
import { DEAD_LETTERS, EVENTS } from '../receiver.ts';
import { aMailer, mail } from './a-mailer.ts';
import { HISTORY_QUEUE } from './test-system.ts';

export const ANN = 'ann@example.com';
export const ERASE_ANN = `events erase --payload-value ${ANN} --complete --reason request --yes`;

const failing: Handler = ({ body }) => Promise.reject(new Error(`cannot write to ${Object(body).email}`));
const broken: Handler = async ({ body }, work) => {
  const email = await work.step('contact', async () => Object(body).email);
  throw new Permanent(`${email} has no plan`);
};

/** Handlers that put the payload's address into results, steps, errors and messages. */
export const LEAKING = {
  on: { paid: mail('receipt'), failing, broken },
  repairs: { wrong: { paid: failing } },
  retryFor: hours(20),
};

/** A mailer whose source `ledger` sets no tags. */
export async function anUntaggedMailer(options: Parameters<typeof aMailer>[0] = {}) {
  const m = await aMailer(options);
  m.release('bad', { ...LEAKING, tags: () => [] });
  const text = (bytes: Uint8Array): string => Buffer.from(bytes[0] === 0x1f ? gunzipSync(bytes) : bytes).toString();
  const suffix = options.isFifo === true ? '.fifo' : '';
  return {
    ...m,
    buy: (id: string, type = 'paid', email = ANN, source = 'ledger') => m.deliver(id, type, { email }, source),
    /** The tables, queues and bucket that contain the text, in any of the encodings that they use. */
    async placesOf(value: string): Promise<readonly string[]> {
      const places: Record<string, unknown> = { bucket: [...m.stored.values()] };
      for (const table of ['history', TABLES.inbox, TABLES.outbox, TABLES.sequences])
        places[table] = await m.items(table);
      for (const [name, url] of Object.entries({ 'events queue': EVENTS, 'events DLQ': DEAD_LETTERS }))
        places[name] = m.queues.messages(url).map(({ body }) => decodeEnvelope(body));
      const { outboxQueueUrl, outboxDlqUrl } = CONFIG;
      places['outbox queue'] = m.queues.messages(`${outboxQueueUrl}${suffix}`);
      places['outbox DLQ'] = m.queues.messages(`${outboxDlqUrl}${suffix}`);
      places['history queue'] = m.queues.messages(HISTORY_QUEUE);
      function has(each: unknown): boolean {
        if (each instanceof Uint8Array) return has(text(each));
        if (typeof each === 'string') return new RegExp(`\\b${value}`).test(each);
        return typeof each === 'object' && each !== null && Object.values(each).some(has);
      }
      return Object.keys(places).filter((name) => has(places[name]));
    },
    /** Ends every outage, and lets all that waits run. */
    async recover(more: Parameters<typeof m.release>[1] = {}): Promise<void> {
      m.api.recover();
      m.release('fixed', { on: { '*': mail('receipt') }, repairs: { wrong: { paid: mail('apology') } }, ...more });
      for (let n = 0; n < 4; n += 1) {
        m.clock.advance(hours(1));
        await m.pass(1);
      }
    },
  };
}

/**
 * Ann has an event whose dead letter has expired, a parked event, a failing event, a failing repair, a parked receipt, a
 * failing receipt and one without an attempt. Joann has a parked event and a failing receipt.
 */
export async function aBuyer(options: Parameters<typeof aMailer>[0] = {}) {
  const m = await anUntaggedMailer(options);
  await m.buy('ancient', 'broken');
  await m.passDays(15);
  m.api.fail((to) => new Permanent(`no mailbox ${to}`));
  await m.buy('bounced');
  await m.consume();
  m.api.fail();
  await m.buy('waiting');
  await m.deliver('other', 'paid', { email: `jo${ANN}`, customer: 'cus_8' }, 'ledger');
  await m.buy('other-parked', 'broken', `jo${ANN}`);
  await m.buy('parked', 'broken');
  await m.buy('failing', 'failing');
  await m.run('events repair wrong ledger waiting --yes');
  await m.pass(1);
  await m.buy('unattempted');
  return m;
}
